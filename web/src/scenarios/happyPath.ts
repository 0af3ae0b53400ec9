import { formatMilliseconds, formatRange } from "@/scenarios/writes";
import type { Scenario } from "@/scenarios/scenario";

const KEYS = 5;

export const happyPath: Scenario = {
  id: "happy-path",
  title: "Happy path",
  summary: "Writes five keys to a healthy cluster",
  minNodes: 1,
  steps: ["Check that the cluster is healthy", `Write ${KEYS} keys`, "Wait until every node has committed them"],
  explainer: {
    text:
      "The leader appends each command to its log and sends it to the followers. Once a majority has stored the " +
      "entry, it is committed: every future leader will have it, so the client gets its response. The followers " +
      "learn of the commit with the next message.",
    section: "§5.3 Log replication",
  },
  async run(context) {
    const leader = await context.step(() => context.waitUntilHealthy());
    const before = context.cluster();
    const writes: number[] = [];
    let lastIndex = 0;
    await context.step(async (note) => {
      while (writes.length < KEYS) {
        const { elapsedMs, version } = await context.write();
        writes.push(elapsedMs);
        lastIndex = version;
      }
      note(formatRange(writes));
    });
    await context.step(() =>
      context.waitUntil(`commit index ${lastIndex} on every node`, ({ clusterState: { cluster } }) =>
        cluster?.nodes.every((node) => node.commit_index >= lastIndex),
      ),
    );
    const after = context.cluster();
    const calm = after.leader_id === before.leader_id && after.term === before.term;
    const total = formatMilliseconds(writes.reduce((sum, time) => sum + time, 0));
    return {
      passed: calm,
      message:
        `All ${KEYS} writes were committed in ${total}, and every node has them. ` +
        (calm ? `${leader.id} remained the leader.` : "However, the leader or the term changed during the run."),
      facts: [{ label: "Write latency", value: formatRange(writes) }],
    };
  },
};

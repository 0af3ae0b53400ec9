import { formatRange, writeKeys } from "@/scenarios/writes";
import type { Scenario } from "@/scenarios/scenario";

const KEYS = 3;

// The log also has entries that the scenario has not written, such as those of the cluster's clock.
function describeMissed(entries: number): string {
  const others = entries - KEYS;
  return others > 0 ? `${KEYS} writes, ${others} other ${others === 1 ? "entry" : "entries"}` : `${KEYS} writes`;
}

export const minorityPartition: Scenario = {
  id: "minority-partition",
  title: "Minority partition",
  summary: "Isolates a follower; the majority continues without it",
  minNodes: 3,
  fault: (_, follower) => ({ kind: "isolate", node: follower }),
  steps: [
    "Check that the cluster is healthy",
    "Isolate a follower from every other node",
    `Write ${KEYS} keys with the majority`,
    "Wait until the isolated node has lost its leader",
    "Wait for the auto-heal delay, then heal the fault",
    "Wait until it has caught up under the same leader",
  ],
  explainer: {
    text:
      "A majority is enough to commit, so losing one follower does not stop the cluster. Without pre-vote, the " +
      "isolated node would raise its term with every election that it starts, and depose the leader when it returns. " +
      "With pre-vote it first asks whether it could win, gets no majority, and keeps its term.",
    section: "§5.3 Log replication; pre-vote: Ongaro’s dissertation, §9.6",
  },
  async run(context) {
    const leader = await context.step(() => context.waitUntilHealthy());
    const isolated = await context.inject();
    await context.step(async (note) => note(formatRange(await writeKeys(context, KEYS))));
    const alone = await context.step(async (note) => {
      const node = await context.waitUntil(`${isolated} losing its leader`, () => {
        const now = context.node(isolated);
        return (now.state !== "Follower" || now.leader_id === "") && now;
      });
      note(`${node.state}, term ${node.term}, commit index ${node.commit_index}`);
      return node;
    });
    await context.step(() => context.waitForAutoHeal());
    const { firstCommit, lastCommit } = context.recording;
    const missed = lastCommit - Math.max(firstCommit, alone.commit_index);
    const final = await context.step(() => context.waitUntilConverged());
    const passed = final.id === leader.id && final.term === leader.term && !context.recording.wasLeader(isolated);
    return {
      passed,
      message: passed
        ? `The majority committed all ${KEYS} writes while ${isolated} was isolated. ${isolated} never won an election, and after healing it caught up under ${leader.id} in the same term.`
        : `All ${KEYS} writes were committed, but now ${final.id} leads in term ${final.term}, instead of ${leader.id} in term ${leader.term}.`,
      facts: [{ label: `${isolated} missed`, value: describeMissed(missed) }],
    };
  },
};

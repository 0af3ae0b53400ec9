import { formatMilliseconds } from "@/scenarios/writes";
import type { ScenarioContext, Scenario } from "@/scenarios/scenario";

export const leaderCrash: Scenario = {
  id: "leader-crash",
  title: "Leader crash",
  summary: "Isolates the leader; the others elect a new one",
  minNodes: 3,
  fault: (leader) => ({ kind: "isolate", node: leader }),
  steps: [
    "Check that the cluster is healthy",
    "Isolate the leader from every other node",
    "Wait until the others elect a new leader",
    "Commit an entry under the new leader",
    "Wait for the auto-heal delay, then heal the fault",
    "Wait until the old leader follows and has caught up",
  ],
  explainer: {
    text:
      "A follower that receives nothing from a leader for a random time between one and two election timeouts starts " +
      "an election; the randomness makes split votes unlikely. A majority elects a new leader in a higher term, " +
      "within about 300 ms at the default timeout of 150 ms. The old leader cannot commit anything without a " +
      "majority, and steps down when it has lost contact with a quorum for one election timeout. It learns of the " +
      "higher term only when the fault ends.",
    section: "§5.2 Leader election; thesis §6.2",
  },
  async run(context) {
    const old = await context.step(() => context.waitUntilHealthy());
    await context.inject();
    const { newLeader, replacedMs } = await context.step(async (note) => {
      const elected = await context.waitUntil("a new leader", ({ clusterState: { cluster } }) =>
        cluster?.leader_id === old.id ? undefined : cluster?.leader_id,
      );
      const took = context.recording.leaderlessMs();
      note(`${elected} after ${formatMilliseconds(took)}`);
      return { newLeader: elected, replacedMs: took };
    });
    const committed = await context.step((note) => commitUnder(context, newLeader, old.id, note));
    await context.step(() => context.waitForAutoHeal());
    const final = await context.step(() => context.waitUntilConverged());
    const passed = final.id !== old.id && final.term > old.term;
    return {
      passed,
      message: passed
        ? `${newLeader} replaced ${old.id} ${formatMilliseconds(replacedMs)} after the isolation; ${committed} After healing, ${old.id} followed ${final.id} in term ${final.term}.`
        : `Expected another leader in a higher term, but ${final.id} leads in term ${final.term}.`,
    };
  },
};

// Verifies that the new leader can commit, normally by writing a key. The dashboard cannot write if it is connected to
// `cutOff`, the isolated old leader. It then waits instead until the new leader's commit index shows that an entry was
// committed since the isolation.
async function commitUnder(
  context: ScenarioContext,
  leader: string,
  cutOff: string,
  note: (text: string) => void,
): Promise<string> {
  if (context.state().connection.servedBy !== cutOff) {
    const { elapsedMs, node } = await context.write();
    note(`by ${node} in ${formatMilliseconds(elapsedMs)}`);
    return "a write under the new leader was committed.";
  }
  const { commit_index } = await context.waitUntil(`a commit by ${leader}`, () => {
    const node = context.node(leader);
    return node.commit_index > context.recording.firstCommit && node;
  });
  note(`the no-op of its term, index ${commit_index}`);
  return `the new leader committed the no-op entry of its term at index ${commit_index} (this page is served by the isolated node, so it could not write).`;
}

import { formatRange, writeKeys } from "@/scenarios/writes";
import type { Scenario } from "@/scenarios/scenario";

const KEYS = 5;
const LOSS_RATE = 0.4;

export const packetLoss: Scenario = {
  id: "packet-loss",
  title: "Packet loss",
  summary: "Drops 40% of a follower’s messages; writes still succeed",
  minNodes: 3,
  fault: (_, follower) => ({ kind: "loss", node: follower, loss_rate: LOSS_RATE }),
  steps: [
    "Check that the cluster is healthy",
    "Drop 40% of a follower’s messages",
    `Write ${KEYS} keys`,
    "Wait for the auto-heal delay, then heal the fault",
    "Wait until the follower has caught up",
  ],
  explainer: {
    text:
      "Raft does not need a reliable network: the leader resends an append until it gets a response, and a follower " +
      "skips entries that it already has. The other nodes form the majority that commits. If the follower misses " +
      "several heartbeats in a row, it times out, but pre-vote prevents an election: it first asks whether it could " +
      "win, and the others refuse because they still have a leader.",
    section: "§5.3 Log replication; §5.5 on retrying; pre-vote: Ongaro’s dissertation, §9.6",
  },
  async run(context) {
    const leader = await context.step(() => context.waitUntilHealthy());
    const lossy = await context.inject();
    const writes = await context.step(async (note) => {
      const times = await writeKeys(context, KEYS);
      note(formatRange(times));
      return times;
    });
    await context.step(() => context.waitForAutoHeal());
    const lost = context.recording.lossesOf(lossy);
    await context.step(() => context.waitUntilConverged());
    const { leaders, firstTerm, lastTerm } = context.recording;
    const passed = leaders.length === 1 && lastTerm === firstTerm;
    return {
      passed,
      message: passed
        ? `All ${KEYS} writes were committed while ${lossy} lost messages, and no election was held: ${leader.id} remained the leader in term ${leader.term}.`
        : `All ${KEYS} writes were committed, but there was an election: ${leaders.at(-1)} led in term ${lastTerm}.`,
      facts: [
        { label: "Messages lost", value: `${lost} reported` },
        { label: "Write latency", value: formatRange(writes) },
      ],
    };
  },
};

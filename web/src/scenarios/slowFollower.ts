import { median, formatMilliseconds, formatRange, writeKeys } from "@/scenarios/writes";
import type { Scenario } from "@/scenarios/scenario";

const KEYS = 5;
const DELAY_MS = 300;

export const slowFollower: Scenario = {
  id: "slow-follower",
  title: "Slow follower",
  summary: "Delays a follower’s messages by 300 ms; writes stay fast",
  minNodes: 3,
  fault: (_, follower) => ({ kind: "delay", node: follower, delay_ms: DELAY_MS, jitter_ms: 0 }),
  steps: [
    "Check that the cluster is healthy",
    `Delay a follower’s messages by ${DELAY_MS} ms`,
    `Write ${KEYS} keys and measure the latency`,
    "Wait for the auto-heal delay, then heal the fault",
    "Wait until the follower has caught up",
  ],
  explainer: {
    text:
      "A write is committed as soon as a majority has stored it, so its latency depends on the fastest majority and " +
      "not on the slowest node. The slow follower gets the same entries in the same order, only later. At the " +
      "default timeout of 150 ms, it also times out when the delay begins, but pre-vote prevents an election: the " +
      "others still have a leader.",
    section: "§5.3 Log replication; §2 on slow servers; pre-vote: Ongaro’s dissertation, §9.6",
  },
  async run(context) {
    const leader = await context.step(() => context.waitUntilHealthy());
    const slow = await context.inject();
    const writes = await context.step(async (note) => {
      const times = await writeKeys(context, KEYS);
      note(formatRange(times));
      return times;
    });
    await context.step(() => context.waitForAutoHeal());
    await context.step(() => context.waitUntilConverged());
    const fast = median(writes) < DELAY_MS;
    const { leaders, firstTerm, lastTerm } = context.recording;
    const calm = leaders.length === 1 && lastTerm === firstTerm;
    const middle = formatMilliseconds(median(writes));
    return {
      passed: fast && calm,
      message:
        (fast
          ? `The writes did not wait for ${slow}: their median latency was ${middle}, although its messages were ${DELAY_MS} ms late.`
          : `The median latency of the writes was ${middle}: no faster than the slow node.`) +
        (calm
          ? ` ${leader.id} remained the leader in term ${leader.term}.`
          : ` However, there was an election: ${leaders.at(-1)} led in term ${lastTerm}.`),
      facts: [{ label: "Write latency", value: formatRange(writes) }],
    };
  },
};

import type { Explanation } from "@/components/Explainer";

export type SettingId = "election-timeout" | "heartbeat" | "auto-heal";

export const EXPLAINERS: Record<SettingId, Explanation> = {
  "election-timeout": {
    title: "Election timeout: how long a follower waits for its leader",
    text:
      "A follower that receives nothing from a leader for a random time between one and two election timeouts starts " +
      "an election. A short timeout detects a failed leader quickly, but one that is too short for the network also " +
      "deposes leaders that are merely slow.",
    section: "§5.2 Leader election; §9.3 Performance",
  },
  heartbeat: {
    title: "Heartbeat: how a leader keeps its role",
    text:
      "A leader without new entries sends empty appends at this interval, so that the election timeouts of its " +
      "followers do not expire. The interval should fit into the election timeout several times, so that one or two " +
      "lost heartbeats do not matter.",
    section: "§5.2 Leader election; §5.6 Timing and availability",
  },
  "auto-heal": {
    title: "Auto-heal delay: how long a scenario’s fault lasts",
    text:
      "A scenario’s fault expires on the servers after this time, even if you close the page. The setting is stored in this " +
      "browser and not in the cluster. Faults from the Chaos tab have their own duration.",
  },
};

// Validates the election timeout and the heartbeat interval that the user enters.
import type { Timings } from "@/api/config";
import { validateNumber } from "@/components/number";

export const ELECTION_TIMEOUT_MS = { min: 50, max: 2_000 };
export const HEARTBEAT_MS = { min: 10, max: 500 };

export interface TimingsDraft {
  electionTimeout: string;
  heartbeat: string;
}

// Converts the two text fields to numbers. Returns an error message if they are invalid.
export function parseTimings({ electionTimeout, heartbeat }: TimingsDraft): Timings | string {
  if (validateNumber(electionTimeout, ELECTION_TIMEOUT_MS)) return "Check the election timeout";
  if (validateNumber(heartbeat, HEARTBEAT_MS)) return "Check the heartbeat";
  const timings = { election_timeout_ms: Number(electionTimeout), heartbeat_ms: Number(heartbeat) };
  return timings.heartbeat_ms < timings.election_timeout_ms
    ? timings
    : "The heartbeat must be below the election timeout";
}

// Returns a warning if heartbeats are so rare that losing a single one can cause an election.
export function hintOf({ election_timeout_ms, heartbeat_ms }: Timings): string | undefined {
  return heartbeat_ms > election_timeout_ms / 2
    ? "The heartbeat is more than half of the election timeout. One lost heartbeat can cause an election."
    : undefined;
}

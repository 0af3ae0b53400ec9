import { expect, it } from "vitest";
import { hintOf, parseTimings } from "@/features/settings/settings";

const timings = (electionTimeout: string, heartbeat: string) => parseTimings({ electionTimeout, heartbeat });

it("accepts timings in range, with the heartbeat below the timeout", () => {
  expect(timings("150", "50")).toEqual({ election_timeout_ms: 150, heartbeat_ms: 50 });
  expect(timings("2000", "500")).toEqual({ election_timeout_ms: 2000, heartbeat_ms: 500 });
});

it.each([
  ["100", "100", "The heartbeat must be below the election timeout"],
  ["49", "10", "Check the election timeout"],
  ["2001", "10", "Check the election timeout"],
  ["150", "9", "Check the heartbeat"],
  ["1000", "501", "Check the heartbeat"],
])("rejects %s and %s", (timeout, heartbeat, why) => {
  expect(timings(timeout, heartbeat)).toBe(why);
});

it("warns about a heartbeat above half of the timeout, but not about the defaults", () => {
  expect(hintOf({ election_timeout_ms: 150, heartbeat_ms: 50 })).toBeUndefined();
  expect(hintOf({ election_timeout_ms: 100, heartbeat_ms: 50 })).toBeUndefined();
  expect(hintOf({ election_timeout_ms: 99, heartbeat_ms: 50 })).toContain("half");
});

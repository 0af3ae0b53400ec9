import { expect, it } from "vitest";
import { reduce, initialState, type State } from "@/state/state";
import { TIMELINE_LIMIT } from "@/state/timeline";
import type { Action } from "@/state/actions";

const run = (...actions: Action[]): State => actions.reduce(reduce, initialState);

it("keeps a limited number of events with unique ids", () => {
  const notes = Array.from(
    { length: TIMELINE_LIMIT + 5 },
    (_, i): Action => ({ type: "note", kind: "kv", at: i, title: `${i}` }),
  );
  const { events } = run(...notes).timeline;
  expect(events).toHaveLength(TIMELINE_LIMIT);
  expect(events[0]?.title).toBe(String(TIMELINE_LIMIT + 4));
  expect(new Set(events.map(({ id }) => id)).size).toBe(TIMELINE_LIMIT);
});

it("shows a lost event stream once, with its duration", () => {
  const { events } = run(
    { type: "stream", status: "open", at: 1_000 },
    { type: "stream", status: "reconnecting", at: 2_000 },
    { type: "stream", status: "reconnecting", at: 3_000 },
    { type: "stream", status: "open", at: 5_500 },
    { type: "stream", status: "open", at: 6_000 },
  ).timeline;
  expect(events.map(({ title, detail }) => [title, detail])).toEqual([
    ["Event stream restored", "lost for 3.5 s"],
    ["Event stream lost", undefined],
  ]);
});

it("reports no loss of an event stream that was never open, for example because the token was refused", () => {
  const refused: Action = { type: "stream", status: "reconnecting", at: 1_000 };
  expect(run(refused).timeline.events).toEqual([]);
  expect(run(refused, { type: "stream", status: "open", at: 2_000 }).timeline.events).toEqual([]);
});

// The selection that the list of steps and the diagrams share: a step, a time, and the run (with or without the
// protection) to which they belong.
import type { RunName } from "@/api/lab";
import type { Story } from "@/api/story";
import type { Place } from "@/features/lab/address/useAddress";
import { rowAt, runNamesOf, stepOf } from "@/features/lab/story/rows";

export interface Cursor {
  row: number | undefined;
  run: RunName;
  t: number;
}

type Selection = Pick<Place, "row" | "moment">;

// Selects a row of the table that compares the runs with and without the protection. The cursor moves to the end of the
// step that the `preferred` run has in that row. If there is no such step, the other run's step is used.
export function selectRow(story: Story, row: number, preferred: RunName = "off"): Required<Selection> {
  const run = [preferred, ...runNamesOf(story)].find((name) => stepOf(story, row, name));
  return run ? { row, moment: { run, t: stepOf(story, row, run)!.until } } : { row: undefined, moment: undefined };
}

export const selectTime = (story: Story, t: number, run: RunName): Selection => ({
  row: rowAt(story, run, t),
  moment: { t, run },
});

// Returns the cursor for a selection. By default, the cursor is at the most important moment, such as a violation.
export function cursorOf(story: Story, selection: Selection): Cursor {
  const row = selection.row !== undefined && selection.row < story.rows.length ? selection.row : undefined;
  const moment = selection.moment ?? (row === undefined ? undefined : selectRow(story, row).moment);
  if (moment) return { row, t: moment.t, run: story[moment.run] ? moment.run : "on" };
  return { row: story.decisive?.row, t: story.decisive?.t ?? 0, run: runNamesOf(story)[0]! };
}

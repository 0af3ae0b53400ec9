// The selection that the story and the diagram share: a row of the story, a run, and a time.
import type { RunName } from "@/api/lab";
import type { Story } from "@/api/story";
import { rowAt, runNamesOf, stepOf } from "@/features/lab/story/rows";
import type { Place } from "@/features/lab/useAddress";

export interface Cursor {
  row: number | undefined;
  run: RunName;
  t: number;
}

type Selection = Pick<Place, "row" | "moment">;

// Selects a row of the story. The cursor goes to the step of the `preferred` run if that run has a step in the row.
export function selectRow(story: Story, row: number, preferred: RunName = "off"): Required<Selection> {
  const run = [preferred, ...runNamesOf(story)].find((name) => stepOf(story, row, name));
  return run ? { row, moment: { run, t: stepOf(story, row, run)!.until } } : { row: undefined, moment: undefined };
}

export const selectTime = (story: Story, t: number, run: RunName): Selection => ({
  row: rowAt(story, run, t),
  moment: { t, run },
});

// Returns the cursor for a selection. If the user has selected nothing, the cursor stands at the decisive moment.
export function cursorOf(story: Story, selection: Selection): Cursor {
  const row = selection.row !== undefined && selection.row < story.rows.length ? selection.row : undefined;
  const moment = selection.moment ?? (row === undefined ? undefined : selectRow(story, row).moment);
  if (moment) return { row, t: moment.t, run: story[moment.run] ? moment.run : "on" };
  return { row: story.decisive?.row, t: story.decisive?.t ?? 0, run: runNamesOf(story)[0]! };
}

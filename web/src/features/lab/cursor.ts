// The selection that the list of steps and the diagrams share: a step, a time, and the run (with or without the
// protection) to which they belong.
import type { RunName } from "@/api/lab";
import type { Step, Story } from "@/api/story";
import type { Place } from "@/features/lab/address/useAddress";
import { rowAt, runNamesOf, stepOf } from "@/features/lab/story/rows";

export interface Cursor {
  row: number | undefined;
  run: RunName;
  t: number;
  // Set if the cursor stands at the end of this step. A time cannot say that, because several steps can share it.
  step?: Step;
}

type Selection = Pick<Place, "row" | "moment">;

// Selects a row of the table that compares the runs with and without the protection.
export const selectRow = (row: number, run: RunName = "off"): Required<Selection> => ({ row, moment: { run } });

export const selectTime = (story: Story, t: number, run: RunName): Selection => ({
  row: rowAt(story, run, t),
  moment: { t, run },
});

// Returns the cursor for a selection. By default, the cursor is at the most important step, such as a violation. If the
// selected run has no step in the selected row, the other run's step is used.
export function cursorOf(story: Story, { row: wanted, moment }: Selection): Cursor {
  const selected = wanted !== undefined && wanted < story.rows.length ? wanted : undefined;
  const runs = [...(moment && story[moment.run] ? [moment.run] : []), ...runNamesOf(story)];
  if (moment?.t !== undefined) return { row: selected, run: runs[0]!, t: moment.t };
  const row = selected ?? story.decisive?.row;
  for (const run of runs) {
    const step = stepOf(story, row ?? -1, run);
    if (step) return { row, run, t: step.until, step };
  }
  return { row, run: runs[0]!, t: 0 };
}

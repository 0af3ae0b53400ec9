import type { Step } from "@/api/story";
import type { DiagramData } from "@/features/lab/diagram/diagramData";
import type { Frame } from "@/features/lab/diagram/geometry";
import type { Palette } from "@/features/lab/diagram/palette";

// Everything that is needed to draw the diagram of one run.
export interface Scene extends Frame {
  diagram: DiagramData;
  palette: Palette;
  steps: StepMark[];
  // The events to highlight, as indexes into the trace.
  highlighted: ReadonlySet<number>;
  // The number of the message that the user has selected.
  chosenMessage: number | undefined;
}

// A step of the story, which the diagram shows as a number on its time axis.
export type StepMark = Pick<Step, "t" | "number" | "bad" | "fault">;

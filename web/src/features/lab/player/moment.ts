import type { Step } from "@/api/story";
import type { Details } from "@/features/lab/player/details";
import type { History } from "@/features/lab/player/history";

// A moment of a run, with everything that is needed to draw it.
export interface Moment {
  history: History;
  details: Details;
  // The number of events that have happened, and the number that had happened when the current step began.
  count: number;
  since: number;
  // The current step and the one before it. The sandbox has no steps.
  step?: Step | undefined;
  previous?: Step | undefined;
}

export const isAboutVotes = (step: Step | undefined): boolean =>
  step === undefined || ["election", "campaign", "vote"].includes(step.kind);

// The addresses within a lesson, for example /lab/lesson-commit#screen=4&answers=covered.
import { useSyncExternalStore } from "react";
import type { Lesson } from "@/api/lessons";
import { onFragmentChange } from "@/features/lab/address/address";
import { LESSON_PREFIX, pathOf } from "@/features/lab/address/paths";

// A screen (counted from 1), the recap or an exercise, as the URL's fragment names it.
export type Place = `screen=${string}` | `exercise=${string}`;

export const fragmentOf = (place: Place, covered: boolean): string => `#${place}${covered ? "&answers=covered" : ""}`;

export const linkTo = ({ name }: Lesson, place?: Place, covered = false): string =>
  pathOf(LESSON_PREFIX + name) + (place ? fragmentOf(place, covered) : "");

// Returns the place that the URL names, which may not exist, and whether the URL asks to cover the answers.
export function usePlace(): { place: Place; covered: boolean } {
  const parameters = new URLSearchParams(useSyncExternalStore(onFragmentChange, () => location.hash.slice(1)));
  const exercise = parameters.get("exercise");
  return {
    place: exercise ? `exercise=${exercise}` : `screen=${parameters.get("screen") ?? 1}`,
    covered: parameters.get("answers") === "covered",
  };
}

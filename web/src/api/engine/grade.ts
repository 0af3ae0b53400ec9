import { call, type RunOptions } from "@/api/engine";
import type { Exercise, Grade, Lesson } from "@/api/lessons";

// Runs an attempt at an exercise, and lets the checkers grade it. Without `choices`, the exercise's start is run.
export async function grade(lesson: Lesson, { name }: Exercise, choices: string[], options?: RunOptions) {
  return (await call<Grade>(["grade", "--json", "-", name, ...choices], JSON.stringify(lesson), options))[0];
}

// The lessons, in the order of their file names.
import type { Lesson } from "@/api/lessons";

export const LESSONS = Object.values(
  import.meta.glob<Lesson>("@lab/lessons/*.json", { eager: true, import: "default" }),
);

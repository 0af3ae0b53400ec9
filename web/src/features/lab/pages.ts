// The pages of the lab other than the incidents. Each page has the address /lab/NAME and is loaded on first use. The
// navigation bar and the static site (web/site) are both generated from this list.
import type { ComponentType } from "react";

export interface Page {
  name: string;
  title: string;
  // One sentence for newcomers, search engines and link previews.
  description: string;
  load: () => Promise<ComponentType>;
}

// The page "lessons" also shows each single lesson, at /lab/lesson-NAME.
export const LESSON_PREFIX = "lesson-";

export const PAGES: Page[] = [
  {
    name: "lessons",
    title: "Lessons",
    description: "Learn how Raft works: watch real servers, predict what happens, and try to break them.",
    load: async () => (await import("@/features/lab/lessons/LessonsPage")).LessonsPage,
  },
  // Sandbox
  // Find a bug
];

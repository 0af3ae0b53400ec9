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

export const PAGES: Page[] = [
  // Lessons
  // Sandbox
  // Find a bug
];

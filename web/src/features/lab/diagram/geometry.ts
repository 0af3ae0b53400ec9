// Computes pixel positions in the lab's diagram of nodes and messages over time.

// The period that a diagram shows, in milliseconds.
export interface View {
  begin: number;
  end: number;
}

export interface Frame {
  width: number;
  height: number;
  view: View;
}

export const LEFT_MARGIN = 46;
// The labels of faults, such as "crash n1", stand in the top margin of a diagram.
export const TOP_MARGIN = 20;
// The numbers of the story's steps and the time axis stand in the bottom margin of a diagram.
export const BOTTOM_MARGIN = 36;
export const CALL_ROWS = 3;
export const CALL_HEIGHT = 17;
const MIN_VIEW_MS = 2;
const MIN_MARGIN_MS = 150;

export const xOf = (t: number, { width, view }: Frame): number =>
  LEFT_MARGIN + ((t - view.begin) / (view.end - view.begin)) * (width - LEFT_MARGIN);

export const timeOf = (x: number, { width, view }: Frame): number =>
  view.begin + ((x - LEFT_MARGIN) / (width - LEFT_MARGIN)) * (view.end - view.begin);

export const isVisible = (begin: number, end: number, { view }: Frame): boolean =>
  end >= view.begin && begin <= view.end;

const FIRST_LANE = TOP_MARGIN + CALL_ROWS * CALL_HEIGHT + 20;
const LANE_DISTANCE = 42;

export const laneOf = (node: number): number => FIRST_LANE + node * LANE_DISTANCE;

export const heightFor = (nodes: number): number => laneOf(nodes - 1) + 14 + BOTTOM_MARGIN;

// Zooms around the time `fixed`, or around the middle if that time is out of view.
export function zoomed(view: View, fixed: number, factor: number, end: number): View {
  const at = fixed >= view.begin && fixed <= view.end ? fixed : (view.begin + view.end) / 2;
  const begin = Math.max(0, at - (at - view.begin) * factor);
  const until = Math.min(end, at + (view.end - at) * factor);
  return until - begin < MIN_VIEW_MS ? view : { begin, end: until };
}

export function moved(view: View, by: number, end: number): View {
  const shift = Math.min(Math.max(by, -view.begin), end - view.end);
  return { begin: view.begin + shift, end: view.end + shift };
}

// Returns a view that contains all the given times, with a margin on both sides. The view never goes beyond `end`.
export function viewAround(times: number[], end: number): View {
  const [first, last] = [Math.min(...times), Math.max(...times)];
  const margin = Math.max((last - first) * 0.15, MIN_MARGIN_MS);
  return { begin: Math.max(0, first - margin), end: Math.min(end, last + margin) };
}

import { useLayoutEffect, useState, useSyncExternalStore, type RefObject } from "react";

function onResize(notify: () => void): () => void {
  addEventListener("resize", notify);
  return () => removeEventListener("resize", notify);
}

interface Fit {
  // The range of font sizes, in pixels.
  largest: number;
  smallest: number;
  // While this value and the window stay the same, the font only shrinks, so that a moving picture does not flicker.
  subject: unknown;
}

// Returns the largest font size at which the only child of `box` is not higher than `box`.
export function useFittingFont(box: RefObject<HTMLElement>, { largest, smallest, subject }: Fit): number {
  const windowSize = useSyncExternalStore(onResize, () => `${innerWidth} ${innerHeight}`);
  const start = { size: largest, largest, subject, windowSize };
  const [saved, setFit] = useState(start);
  const fit = saved.largest === largest && saved.subject === subject && saved.windowSize === windowSize ? saved : start;
  // eslint-disable-next-line react-hooks/exhaustive-deps -- Any render can change the height. The loop ends at `smallest`.
  useLayoutEffect(() => {
    const [room, needed] = [box.current!.clientHeight, box.current!.firstElementChild!.clientHeight];
    if (needed <= room || fit.size <= smallest) return;
    // The steps are small, because the height drops suddenly where a text needs one line less.
    setFit({ ...fit, size: Math.max(smallest, fit.size * Math.min(0.98, (room / needed) ** 0.25)) });
  });
  return fit.size;
}

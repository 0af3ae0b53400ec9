import { useEffect, useState, type RefObject } from "react";

const VISIBLE_SHARE = 0.5;

// Returns whether at least half of the picture inside `player` is in the window.
export function useInView(player: RefObject<HTMLElement>): boolean {
  const [inView, setInView] = useState(true);
  useEffect(() => {
    const observer = new IntersectionObserver(
      (entries) => setInView(entries.at(-1)!.intersectionRatio >= VISIBLE_SHARE),
      { threshold: VISIBLE_SHARE },
    );
    observer.observe(player.current!.querySelector("[data-picture]")!);
    return () => observer.disconnect();
  }, [player]);
  return inView;
}

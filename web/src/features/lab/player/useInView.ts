import { useEffect, useState, type RefObject } from "react";

// Returns whether at least `share` of the picture inside `player` is in the window.
export function useInView(player: RefObject<HTMLElement>, share: number): boolean {
  const [inView, setInView] = useState(true);
  useEffect(() => {
    const observer = new IntersectionObserver((entries) => setInView(entries.at(-1)!.intersectionRatio >= share), {
      threshold: share,
    });
    observer.observe(player.current!.querySelector("[data-picture]")!);
    return () => observer.disconnect();
  }, [player, share]);
  return inView;
}

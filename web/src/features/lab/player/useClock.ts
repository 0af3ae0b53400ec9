// The clock that plays a film.
import { useEffect, useState } from "react";

// The most real time that one animation frame can add to a clock. Without a limit, a hidden tab would skip events.
export const MAX_FRAME_MS = 100;

export const prefersReducedMotion = (): boolean => globalThis.matchMedia?.("(prefers-reduced-motion: reduce)").matches;

// The clock runs from `begin` to `end`, and starts again when `film` or `begin` changes. If `end` changes, the clock
// goes on from where it is. It pauses when it reaches `rest`. Without `autoplay`, or with reduced motion, the clock
// waits there from the start. A clock that has started by itself runs only while its picture is `inView`.
export function useClock(
  film: object,
  [begin, rest, end]: [number, number, number],
  autoplay: boolean,
  inView: boolean,
) {
  const runs = autoplay && !prefersReducedMotion();
  const start = { film, begin, end, time: runs ? begin : rest, running: runs, byUser: false };
  const [saved, setClock] = useState(start);
  const isNew = saved.film !== film || saved.begin !== begin;
  const clock = isNew ? start : saved.end === end ? saved : { ...start, time: runs ? saved.time : rest };
  if (clock !== saved) setClock(clock);
  const time = Math.min(clock.time, end);
  const playing = clock.running && time < end && (inView || clock.byUser);
  useEffect(() => {
    if (!playing) return;
    let previous: number | undefined;
    let frame = requestAnimationFrame(function advance(now) {
      const elapsed = Math.min(now - (previous ?? now), MAX_FRAME_MS);
      previous = now;
      setClock((old) => {
        if (!old.running) return old;
        const stop = old.time < rest ? rest : end;
        return { ...old, time: Math.min(old.time + elapsed, stop), running: old.time + elapsed < stop };
      });
      frame = requestAnimationFrame(advance);
    });
    return () => cancelAnimationFrame(frame);
  }, [playing, rest, end]);
  return {
    time,
    playing,
    setPlaying: (running: boolean) =>
      setClock({ ...clock, running, byUser: true, time: running && time >= end ? begin : time }),
    seek: (to: number) => setClock({ ...clock, running: false, time: Math.max(begin, Math.min(to, end)) }),
  };
}

// The colours of the current theme, in a format that a canvas accepts.
import { useEffect, useState } from "react";
import { resolveColour } from "@/features/lab/resolveColour";

const NAMES = [
  "ink",
  "muted",
  "line",
  "panel",
  "accent",
  "leader",
  "follower",
  "candidate",
  "down",
  "delayed",
] as const;

export type Palette = Record<(typeof NAMES)[number], string>;

const resolve = () => Object.fromEntries(NAMES.map((name) => [name, resolveColour(`var(--${name})`)])) as Palette;

export function usePalette(): Palette {
  const [palette, setPalette] = useState(resolve);
  useEffect(() => {
    const dark = matchMedia("(prefers-color-scheme: dark)");
    const change = () => setPalette(resolve());
    dark.addEventListener("change", change);
    return () => dark.removeEventListener("change", change);
  }, []);
  return palette;
}

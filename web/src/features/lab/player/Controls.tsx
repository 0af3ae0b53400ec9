// The buttons and the slider with which the user moves through time.
import type { ReactNode } from "react";
import { Button } from "@/components/Button";

const ICONS = {
  play: "M4 2v12l10-6z",
  pause: "M3 2h4v12H3zM9 2h4v12H9z",
  replay: "M8 2.5V0L4 3.5 8 7V4.5A4 4 0 1 1 4 8.5H2a6 6 0 1 0 6-6z",
  previous: "M3 3h2v10H3zM13 3v10L5 8z",
  next: "M11 3h2v10h-2zM3 3v10l8-5z",
};

interface ControlsProps {
  // The unit by which the two outer buttons move, such as "step".
  unit: string;
  playing: boolean;
  onPlay: (playing: boolean) => void;
  onStep: (direction: 1 | -1) => void;
  time: number;
  length: number;
  timeText: string;
  onSeek: (time: number) => void;
  // Whether Play would start from the beginning.
  ended?: boolean;
  // How far an arrow key moves the slider.
  precision?: number;
  // SVG elements above the slider. Their x coordinates are percentages.
  marks: ReactNode;
}

export function Controls({ unit, playing, onPlay, onStep, time, length, timeText, onSeek, ...rest }: ControlsProps) {
  const button = (name: string, icon: keyof typeof ICONS, onClick: () => void) => (
    <Button
      aria-label={name}
      title={name}
      variant={icon === "previous" || icon === "next" ? "plain" : "primary"}
      onClick={onClick}
    >
      <svg viewBox="0 0 16 16" aria-hidden="true" className="my-0.5 size-4 fill-current">
        <path d={ICONS[icon]} />
      </svg>
    </Button>
  );
  return (
    <div className="flex min-w-0 flex-1 basis-72 items-center gap-1.5">
      {button(`Previous ${unit}`, "previous", () => onStep(-1))}
      {button(playing ? "Pause" : "Play", playing ? "pause" : rest.ended ? "replay" : "play", () => onPlay(!playing))}
      {button(`Next ${unit}`, "next", () => onStep(1))}
      <div className="ml-1 min-w-0 flex-1">
        <svg aria-hidden="true" className="mx-2 -mb-1 h-3 w-[calc(100%-1rem)] overflow-visible">
          {rest.marks}
        </svg>
        <input
          type="range"
          aria-label="Timeline"
          aria-valuetext={timeText}
          min={0}
          max={length}
          step={rest.precision}
          value={Math.round(time)}
          onChange={(event) => onSeek(event.target.valueAsNumber)}
          className="mb-1 block h-6 w-full cursor-pointer accent-accent"
        />
      </div>
    </div>
  );
}

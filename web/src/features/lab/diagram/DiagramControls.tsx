// The buttons that move the cursor of the diagrams and change their zoom.
import { Button } from "@/components/Button";
import type { Cursor } from "@/features/lab/cursor";
import { SPEEDS, usePlay } from "@/features/lab/diagram/usePlay";

interface DiagramControlsProps {
  cursor: Cursor;
  end: number;
  // The rows in which the cursor's run has a step.
  rows: number[];
  onTime: (t: number) => void;
  onRow: (row: number) => void;
  onZoom: (factor: number) => void;
  onWholeRun: () => void;
}

export function DiagramControls({ cursor, end, rows, onTime, onRow, onZoom, onWholeRun }: DiagramControlsProps) {
  const play = usePlay(end, cursor.t, onTime);
  const row = cursor.row ?? -1;
  const [previous, next] = [rows.findLast((other) => other < row), rows.find((other) => other > row)];
  return (
    <div className="flex flex-wrap items-center gap-1.5 text-[0.8125rem]">
      <Button disabled={previous === undefined} onClick={() => onRow(previous!)}>
        Previous step
      </Button>
      <Button disabled={next === undefined} onClick={() => onRow(next!)}>
        Next step
      </Button>
      <Button className="w-16" onClick={play.toggle}>
        {play.playing ? "Pause" : "Play"}
      </Button>
      <select
        aria-label="Speed"
        className="mr-auto h-8 rounded-md border border-line bg-raised px-1.5"
        value={play.speed}
        onChange={(event) => play.setSpeed(Number(event.target.value))}
      >
        {SPEEDS.map((speed) => (
          <option key={speed} value={speed}>
            {speed}×
          </option>
        ))}
      </select>
      <Button aria-label="Zoom out" onClick={() => onZoom(2)}>
        −
      </Button>
      <Button aria-label="Zoom in" onClick={() => onZoom(0.5)}>
        +
      </Button>
      <Button onClick={onWholeRun}>Whole run</Button>
    </div>
  );
}

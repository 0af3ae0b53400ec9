// Shows the space-time diagram of each run, and the nodes and messages at the cursor. The diagrams share the cursor and
// the visible period.
import { useCallback, useEffect, useMemo, useState } from "react";
import type { Action, RunName } from "@/api/lab";
import type { Story } from "@/api/story";
import type { Cursor } from "@/features/lab/cursor";
import { diagramOf } from "@/features/lab/diagram/diagramData";
import { DiagramControls } from "@/features/lab/diagram/DiagramControls";
import { moved, viewAround, zoomed, type View } from "@/features/lab/diagram/geometry";
import { MessagePanel } from "@/features/lab/diagram/MessagePanel";
import { RunDiagram } from "@/features/lab/diagram/RunDiagram";
import { StatePanel } from "@/features/lab/diagram/StatePanel";
import { TraceReplay } from "@/features/lab/diagram/traceReplay";
import { dropMessage } from "@/features/lab/editor/edits";
import { runNamesOf, stepsOf, type RunTitles } from "@/features/lab/story/rows";

// The events that prove a violation, as positions in the trace of one run.
export interface Evidence {
  story: Story;
  run: RunName;
  events: number[];
}

interface DiagramsProps {
  story: Story;
  titles: RunTitles;
  cursor: Cursor;
  evidence: Evidence | undefined;
  onTime: (t: number, run: RunName) => void;
  onRow: (row: number, run: RunName) => void;
  // Adds an action to the experiment. Undefined if the experiment cannot be edited.
  onAction: ((action: Action) => void) | undefined;
}

export function Diagrams({ story, titles, cursor, evidence, onTime, onRow, onAction }: DiagramsProps) {
  const runs = useMemo(
    () =>
      runNamesOf(story).map((name) => {
        const { trace } = story[name]!;
        return { name, trace, diagram: diagramOf(trace), replay: new TraceReplay(trace) };
      }),
    [story],
  );
  const end = Math.max(...runs.map(({ diagram }) => diagram.end));
  const decisive = { begin: story.decisive?.from ?? 0, end: Math.min(story.decisive?.to ?? end, end) };
  const [view, setView] = useState<View>(decisive);
  const [message, setMessage] = useState<{ run: RunName; number: number | undefined }>();

  useEffect(() => {
    if (!evidence) return;
    const { trace } = evidence.story[evidence.run]!;
    setView(
      viewAround(
        evidence.events.map((event) => trace.events[event]!.t),
        trace.events.at(-1)!.t,
      ),
    );
  }, [evidence]);
  // Pan the diagrams when the cursor leaves the visible period.
  useEffect(() => {
    const centred = (shown: View) => moved(shown, cursor.t - (shown.begin + shown.end) / 2, end);
    setView((shown) => (cursor.t < shown.begin || cursor.t > shown.end ? centred(shown) : shown));
  }, [cursor.t, end]);

  const current = runs.find(({ name }) => name === cursor.run)!;
  const moveCursor = useCallback((t: number) => onTime(t, cursor.run), [onTime, cursor.run]);
  return (
    <div className="flex flex-col gap-4">
      <DiagramControls
        cursor={cursor}
        end={end}
        rows={stepsOf(story, cursor.run).map(({ row }) => row)}
        onTime={moveCursor}
        onRow={(row) => onRow(row, cursor.run)}
        onZoom={(factor) => setView(zoomed(view, cursor.t, factor, end))}
        onWholeRun={() => setView({ begin: 0, end })}
      />
      {runs.map(({ name, diagram }) => (
        <RunDiagram
          key={name}
          story={story}
          run={name}
          selectedRow={cursor.step && cursor.row}
          evidence={evidence?.run === name ? evidence.events : undefined}
          diagram={diagram}
          name={titles[name]}
          view={view}
          end={end}
          cursor={cursor.t}
          chosenMessage={message?.run === name ? message.number : undefined}
          onMessage={(number) => setMessage({ run: name, number })}
          onCursor={(t) => onTime(t, name)}
          onView={setView}
        />
      ))}
      <p className="text-[0.8125rem] text-muted">
        Time runs from left to right. Slanted lines are messages: heartbeats are pale, and a cross marks a lost message.
        Drag or use the arrow keys to move the cursor, scroll with Ctrl to zoom, and drag with Shift to pan. Click a
        message to inspect {onAction && "or drop "}it.
      </p>
      <div className="grid items-start gap-4 text-[0.8125rem] @2xl:grid-cols-2">
        <StatePanel replay={current.replay} cursor={cursor} which={titles[cursor.run]} />
        <MessagePanel
          run={current}
          cursor={cursor.t}
          chosen={message?.run === cursor.run ? message.number : undefined}
          onLose={
            onAction &&
            (({ number, sent }) => {
              setMessage({ run: cursor.run, number });
              onAction(dropMessage(number, sent));
            })
          }
        />
      </div>
    </div>
  );
}

// Shows the result of the open experiment: the player, a summary, the steps or the diagrams, and the checkers' verdicts.
import { useCallback, useEffect, useRef, useState } from "react";
import type { LabDocument, RunName } from "@/api/lab";
import type { Report, Story } from "@/api/story";
import { Tabs } from "@/components/Tabs";
import { cursorOf, selectRow, selectTime } from "@/features/lab/cursor";
import { Diagrams, type Evidence } from "@/features/lab/diagram/Diagrams";
import { withAction } from "@/features/lab/editor/edits";
import { Playback } from "@/features/lab/experiment/Playback";
import type { Lab } from "@/features/lab/experiment/useLab";
import { Verdicts } from "@/features/lab/experiment/Verdicts";
import { Diagnosis } from "@/features/lab/story/Diagnosis";
import { ForbiddenStep } from "@/features/lab/story/ForbiddenStep";
import { runTitlesOf } from "@/features/lab/story/rows";
import { StoryView } from "@/features/lab/story/StoryView";
import { Summary } from "@/features/lab/story/Summary";

const VIEWS = [
  { id: "story", title: "Story" },
  { id: "diagram", title: "Diagram" },
] as const;

interface RunsProps {
  lab: Lab;
  story: Story;
  document: LabDocument;
  // Only a run of a user's application has a report. Such a run cannot be edited.
  report?: Report;
}

export function Runs({ lab, story, document, report }: RunsProps) {
  const { place } = lab;
  const { look, edit } = lab.navigation;
  const view = place.view === "diagram" ? "diagram" : "story";
  const titles = runTitlesOf(story, lab.protections);
  const [evidence, setEvidence] = useState<Evidence>();

  // Setting `target` scrolls to the selected step or to the diagrams. A link that names a step scrolls there at once.
  const [target, setTarget] = useState(place.row === undefined ? undefined : { run: "off" as RunName });
  const panel = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (!target) return;
    const steps = [...panel.current!.querySelectorAll<HTMLElement>('[aria-current="step"]')];
    const step = target.run === "off" ? steps[0] : steps.at(-1);
    // The steps reach their final height in the next frame, once their logs have been measured.
    const frame = requestAnimationFrame(() =>
      setTimeout(() => {
        (step ?? panel.current)?.scrollIntoView({ block: step ? "center" : "start" });
        (step ?? panel.current)?.focus({ preventScroll: true });
      }),
    );
    return () => cancelAnimationFrame(frame);
  }, [target]);

  const goTo = (to: typeof view) => (row: number, run: RunName) => {
    look({ view: to, ...selectRow(row, run) });
    setEvidence(undefined);
    setTarget({ run });
  };
  const showEvidence = (events: number[], run: RunName) => {
    look({ view: "diagram", ...selectTime(story, story[run]!.trace.events[Math.max(...events)]!.t, run) });
    setEvidence({ story, run, events });
    setTarget({ run });
  };
  // The violation of the TLA+ specification and the differences from the real event hold only for the original run.
  const original = lab.changed ? undefined : lab.incident;
  const forbidden = original?.forbidden;
  const showForbidden = (t: number) => {
    look({ view: "diagram", ...selectTime(story, t, "off") });
    setEvidence(undefined);
    setTarget({ run: "off" });
  };
  const onTime = useCallback((t: number, run: RunName) => look(selectTime(story, t, run)), [look, story]);
  const onRow = (row: number, run?: RunName) => {
    look(selectRow(row, run));
    setEvidence(undefined);
  };

  // A reader who edits the experiment, or looks at a step or the diagram, is busy with something else.
  const autoplay = !report && place.edits === 0 && place.row === undefined && view === "story";
  // The author of a failing application needs the diagnosis before the player.
  const playback = (
    <Playback story={story} protections={lab.protections} autoplay={autoplay} differs={original?.differs} />
  );

  return (
    <div data-story className="flex flex-col gap-4">
      {!report && playback}
      <Summary story={story} titles={titles} protections={lab.protections} onStep={goTo("story")} />
      {report && <Diagnosis report={report} />}
      {report && playback}
      <div className="border-b border-line">
        <Tabs
          label="View"
          prefix="view"
          tabs={VIEWS}
          selected={view}
          onSelect={(to) => look({ view: to })}
          className="-mb-px w-48"
        />
      </div>
      <div
        ref={panel}
        id={`view-${view}`}
        role="tabpanel"
        tabIndex={-1}
        aria-labelledby={`view-${view}-tab`}
        className="mb-4 scroll-mt-14 outline-none"
      >
        {view === "story" ? (
          <StoryView
            story={story}
            titles={titles}
            selectedRow={place.row}
            onSelect={onRow}
            onShowDiagram={goTo("diagram")}
          />
        ) : (
          <Diagrams
            story={story}
            titles={titles}
            cursor={cursorOf(story, place)}
            evidence={evidence?.story === story ? evidence : undefined}
            onTime={onTime}
            onRow={onRow}
            onAction={report ? undefined : (action) => edit(withAction(document, action))}
          />
        )}
      </div>
      {forbidden && <ForbiddenStep forbidden={forbidden} onShow={showForbidden} />}
      <Verdicts story={story} titles={titles} onStep={goTo("story")} onEvidence={showEvidence} />
    </div>
  );
}

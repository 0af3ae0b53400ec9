// A five-step guided tour of the lab. It opens automatically on the first visit, as an overlay on top of the page.
import { useEffect, useState } from "react";
import { Button } from "@/components/Button";
import { classNames } from "@/components/classNames";

const STEPS: { at: string; title: string; text: string }[] = [
  {
    at: "catalogue",
    title: "Incidents",
    text: "Each incident happened in a real system, or shows why Raft has a certain rule. Select one to read about it.",
  },
  {
    at: "diagrams",
    title: "Two runs of one experiment",
    text:
      "Time runs from left to right. Each line is a node, and green marks the leader. Both runs have the same faults, " +
      "but the upper one lacks the protection.",
  },
  {
    at: "state",
    title: "State of the nodes",
    text: "Drag in a diagram or use the arrow keys to move the cursor. This panel shows every node’s state at that time.",
  },
  {
    at: "verdicts",
    title: "Verdicts",
    text: "Checkers verify both runs. Each violation that they report has a link to the events that prove it.",
  },
  {
    at: "actions",
    title: "Change the run",
    text:
      "Add an action at the cursor: kill a node, drop a message or write a key. Everything before the cursor stays " +
      "the same, and the rest runs again. Undo reverts the change.",
  },
];

const SEEN = "raftly-lab-tour-seen";

const hasSeenTour = (): boolean => {
  try {
    return localStorage.getItem(SEEN) !== null;
  } catch {
    return false;
  }
};
const markTourSeen = () => {
  try {
    localStorage.setItem(SEEN, "yes");
  } catch {
    // If localStorage is not available, the tour opens again at the next visit.
  }
};

export interface TourState {
  step: number | undefined;
  begin: () => void;
  show: (step: number | undefined) => void;
}

export function useTour(autoStart: boolean): TourState {
  const [step, setStep] = useState<number>();
  useEffect(() => {
    if (autoStart && !hasSeenTour()) setStep(0);
  }, [autoStart]);
  const show = (to: number | undefined) => {
    if (to === undefined) markTourSeen();
    setStep(to);
  };
  return { step, begin: () => setStep(0), show };
}

export function Tour({ step, show }: TourState) {
  const here = step === undefined ? undefined : STEPS[step];
  // Whether the tour's dialog is at the top of the window, so that it does not cover an element in the lower half.
  const [above, setAbove] = useState(false);
  useEffect(() => {
    if (!here) return;
    const target = document.querySelector(`[data-tour="${here.at}"]`);
    target?.scrollIntoView?.({ block: "nearest" });
    target?.classList.add("tour-target");
    setAbove((target?.getBoundingClientRect().top ?? 0) > innerHeight / 2);
    return () => target?.classList.remove("tour-target");
  }, [here]);
  useEffect(() => {
    if (step === undefined) return;
    const onKey = (event: KeyboardEvent) => {
      if (event.key === "Escape") show(undefined);
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  });
  if (!here || step === undefined) return null;
  const last = step === STEPS.length - 1;
  return (
    <div
      role="dialog"
      aria-label={`Tour, step ${step + 1} of ${STEPS.length}: ${here.title}`}
      className={classNames(
        above ? "top-14" : "bottom-4",
        "fixed left-1/2 z-10 w-[min(26rem,calc(100vw-2rem))] -translate-x-1/2 rounded-lg border border-accent bg-panel p-3 shadow-lg",
      )}
    >
      <p className="text-xs text-muted">
        {step + 1} of {STEPS.length}
      </p>
      <h2 className="font-bold">{here.title}</h2>
      <p className="mt-1">{here.text}</p>
      <div className="mt-2 flex justify-end gap-2">
        <Button onClick={() => show(undefined)}>{last ? "Close" : "Skip"}</Button>
        {step > 0 && <Button onClick={() => show(step - 1)}>Back</Button>}
        {!last && (
          <Button variant="primary" autoFocus onClick={() => show(step + 1)}>
            Next
          </Button>
        )}
      </div>
    </div>
  );
}

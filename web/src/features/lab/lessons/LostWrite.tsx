// The top of the front page: the visitor loses a confirmed write, and then replays the same fault with Raft's rule.
import { useRef, useState, type ReactNode } from "react";
import type { LabDocument, RunName } from "@/api/lab";
import { NoPicture, PRIMARY } from "@/features/lab/lessons/Stage";
import { Player } from "@/features/lab/player/Player";
import { RunSwitch } from "@/features/lab/RunSwitch";
import { Outcome } from "@/features/lab/story/Outcome";
import { useStory } from "@/features/lab/tasks/useStory";

// The cable is cut while the copies of the write are in flight.
const LOST_WRITE: LabDocument = {
  compare: ["quorum_commit"],
  focus: 1,
  experiment: {
    ...{ format: 1, nodes: 3, seed: 8, latency_ms: 10, duration_ms: 1300, trace_cores: true, off: [] },
    actions: [
      { at_ms: 300, do: "put", node: "L", key: "order-17", value: "paid", timeout_ms: 400, retries: 3 },
      { at_ms: 305, do: "isolate", node: "L" },
      { at_ms: 900, do: "get", node: "leader", key: "order-17" },
      { at_ms: 1000, do: "heal" },
    ],
  },
};

// A sentence for each step, by the step's key.
const SHARED = {
  "action:1": "The cable is cut, and the copies never arrive.",
  "step_down:1": "The leader hears nobody, and gives up.",
  "election:2": "The others elect a new leader. It has never seen the order.",
  "action:3": "The cable is repaired.",
  "truncate:1": "The old leader must match the new one, and deletes the order.",
};
const CAPTIONS: Record<RunName, Record<string, string>> = {
  off: {
    ...SHARED,
    "op:1": "The leader says OK at once. Its copies are still on their way.",
    "op:2": "The shop asks for its paid order: not found.",
  },
  on: {
    ...SHARED,
    "op:1": "No OK yet: the leader waits until 2 of 3 servers have the order.",
    "answer:1": "The shop has no OK, so it knows that it must try again.",
    "op:1.2": "The second try reaches 2 of 3 servers, so the shop gets its OK.",
    "op:2": "The shop asks for its order: paid. This time, the OK was true.",
  },
};

const LAST_STEP = { off: "truncate:1", on: "op:2" };

const OUTCOMES: Record<RunName, string> = {
  off: "The order is gone: the OK came when only one server had it. Now switch on the rule.",
  on: "The order is safe: with no early OK, the shop tried again until a majority had it.",
};

const RULE = { name: "quorum_commit", words: "Raft’s rule “no OK without a majority”", group: "", explanation: "" };

// `next` is the link that follows the good ending.
export function LostWrite({ next }: { next: ReactNode }) {
  const { story, task, rerun } = useStory(LOST_WRITE, "front page");
  const [run, setRun] = useState<RunName>("off");
  const [phase, setPhase] = useState<"intact" | "cut" | "ended">("intact");
  const indexOf = (key: string) => story![run]!.steps.findIndex((step) => step.key === key);
  const [picture, outcome] = [useRef<HTMLDivElement>(null), useRef<HTMLDivElement>(null)];
  const showPicture = () => picture.current!.scrollIntoView({ block: "nearest" });
  const replay = (next: RunName) => {
    setRun(next);
    if (phase === "ended") setPhase("cut");
    showPicture();
  };
  const cut = () => {
    setPhase("cut");
    // The outcome will replace the button that has the focus.
    outcome.current!.focus({ preventScroll: true });
    showPicture();
  };
  return (
    <section
      aria-label="A lost write"
      className="grid gap-x-12 gap-y-2 wide:grid-cols-[2fr_3fr] wide:grid-rows-[minmax(14rem,auto)_1fr] wide:gap-y-5 low:grid-cols-[2fr_3fr] low:gap-x-4"
    >
      <div className="self-end">
        <h1 className="text-xl leading-tight font-bold tracking-tight wide:text-4xl">
          How can a confirmed write vanish?
        </h1>
        <p className="mt-1 max-wide:text-sm wide:mt-4 wide:text-lg">
          A shop keeps its orders on three servers. Raft is a set of rules that keeps the copies equal. Raftly
          implements it in C++, and that real code runs here in your browser.
        </p>
      </div>
      <div
        ref={picture}
        className="flex min-h-[24rem] min-w-0 flex-col wide:row-span-2 wide:min-h-[28rem] low:row-span-2 low:h-[calc(100dvh-3.25rem)] low:min-h-0 low:[&_ul]:hidden"
      >
        {!story && <NoPicture task={task} onRetry={rerun} />}
        {story && (
          <Player
            story={story}
            run={run}
            from={indexOf("op:1")}
            to={indexOf(phase === "intact" ? "op:1" : LAST_STEP[run])}
            autoplay
            compact
            onEnd={() => phase === "cut" && setPhase("ended")}
            caption={({ key, text }) => CAPTIONS[run][key] ?? text}
            details={{ shop: true, terms: false, heartbeats: false, committed: false, noops: "none" }}
            protections={[RULE]}
          />
        )}
      </div>
      <div className="flex flex-col gap-2 wide:gap-4">
        <div ref={outcome} tabIndex={-1} aria-live="polite" className="grid min-h-12 items-center outline-none">
          {phase === "ended" ? (
            <Outcome outcome={{ text: OUTCOMES[run], bad: run === "off" }} />
          ) : (
            <button type="button" className={PRIMARY} aria-disabled={phase === "cut"} onClick={cut}>
              Cut the leader’s cable
            </button>
          )}
        </div>
        <RunSwitch run={run} onChange={replay}>
          <b>Raft’s rule:</b> say OK only when a majority has the write
        </RunSwitch>
        <div className={phase === "ended" && run === "on" ? "grid" : "invisible grid max-wide:hidden"}>{next}</div>
      </div>
    </section>
  );
}

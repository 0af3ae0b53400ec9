// The sandbox shows a simulated cluster in slow motion, and lets the user disturb the cluster at any moment. Each
// disturbance becomes an action of an experiment, which the engine then simulates again from the start.
import { useCallback, useEffect, useRef, useState } from "react";
import { Button } from "@/components/Button";
import { CopyButton } from "@/components/CopyButton";
import { SegmentedControl } from "@/components/SegmentedControl";
import { linkToExperiment } from "@/features/lab/address/paths";
import { prefersReducedMotion } from "@/features/lab/player/useClock";
import { Cluster } from "@/features/lab/sandbox/Cluster";
import { DEMONSTRATIONS } from "@/features/lab/sandbox/demonstrations";
import { Legend } from "@/features/lab/sandbox/Legend";
import { Rules } from "@/features/lab/sandbox/Rules";
import { FIRST_SETUP, formatFragment, parseFragment, storyOf, type Setup } from "@/features/lab/sandbox/setup";
import { TimeBar } from "@/features/lab/sandbox/TimeBar";
import { useSandbox } from "@/features/lab/sandbox/useSandbox";
import { Problem, TaskStatus } from "@/features/lab/tasks/TaskStatus";

const SIZES = ["3", "5"].map((id) => ({ id, title: `${id} nodes` }));
const DAMAGED_LINK = "This link is damaged, so the sandbox starts empty. Ask the sender for the whole link.";

interface Start {
  setup: Setup;
  t: number;
  damaged?: boolean;
}

function Sandbox({ start }: { start: Start }) {
  const sandbox = useSandbox(start);
  const { setup, t, reached, recording, task, change } = sandbox;
  const latest = useRef(sandbox);
  latest.current = sandbox;
  const switchOff = useCallback(
    (off: string[]) => change({ ...latest.current.setup, off }, latest.current.t),
    [change],
  );
  // Each new run scrolls the picture into view. A picture with other nodes has its height one frame after it appears.
  const page = useRef<HTMLDivElement>(null);
  const [runsBegun, setRunsBegun] = useState(0);
  const size = recording?.diagram.nodes.length;
  useEffect(() => {
    if (runsBegun === 0) return;
    const show = () => page.current?.querySelector("[data-picture]")?.scrollIntoView({ block: "nearest" });
    const frame = requestAnimationFrame(() => setTimeout(show));
    return () => cancelAnimationFrame(frame);
  }, [runsBegun, size]);
  const begin = (next: Setup) => {
    setRunsBegun(runsBegun + 1);
    change(next, 0);
    sandbox.setPlaying(!prefersReducedMotion());
  };
  const startOver = (changes: Partial<Setup>) =>
    begin({ nodes: setup.nodes, seed: setup.seed, off: setup.off, actions: [], ...changes });
  const shown = DEMONSTRATIONS.find((demonstration) => demonstration.setup === setup);
  const openStory = async () => {
    // With the current time in the URL, the browser's Back button returns to this moment.
    history.replaceState(null, "", await formatFragment(setup, t));
    location.assign(await linkToExperiment(storyOf(setup, reached)));
  };
  const failed = task.state.status === "failed";
  return (
    <div data-busy={sandbox.busy || undefined} className="relative flex h-full flex-col">
      <div ref={page} className="relative min-h-0 flex-1 overflow-y-auto bg-page">
        <div className="mx-auto grid max-w-[100rem] grid-cols-1 gap-3 p-3">
          <div className="flex flex-wrap items-center gap-2">
            <h1 className="mr-2 text-lg font-bold">Sandbox</h1>
            <div role="group" aria-label="Prepared runs" className="mr-auto flex gap-2">
              {DEMONSTRATIONS.map((one) => (
                <Button
                  key={one.title}
                  variant={one === shown ? "primary" : "plain"}
                  aria-pressed={one === shown}
                  onClick={() => begin(one.setup)}
                >
                  {one.title}
                </Button>
              ))}
            </div>
            <SegmentedControl
              label="Size of the cluster"
              options={SIZES}
              selected={String(setup.nodes)}
              onSelect={(size) => startOver({ nodes: Number(size) })}
            />
            <Button onClick={() => startOver(failed ? FIRST_SETUP : { seed: setup.seed + 1, off: [] })}>
              Start over
            </Button>
            <Button disabled={!sandbox.undo} onClick={sandbox.undo}>
              Undo
            </Button>
            <CopyButton text={async () => new URL(await formatFragment(setup, t), location.href).href}>
              Copy the link
            </CopyButton>
            <Button onClick={() => void openStory()}>Open as a story</Button>
          </div>
          {shown && <p className="-my-1 font-medium">{shown.hint}</p>}
          {start.damaged && setup === start.setup && <Problem>{DAMAGED_LINK}</Problem>}
          {recording && (
            <Cluster key={size} sandbox={sandbox} recording={recording}>
              <Rules off={setup.off} onChange={switchOff} />
            </Cluster>
          )}
          {recording && <Legend />}
        </div>
      </div>
      <div className="absolute inset-x-3 bottom-24 mx-auto max-w-md rounded-lg bg-panel text-center">
        {(sandbox.busy || failed) && <TaskStatus task={task} failure="The sandbox cannot run" />}
        {failed && <p className="mt-2">To get a new cluster, select “Start over”.</p>}
        {(failed || task.state.status === "stopped") && (
          <Button className="m-2" onClick={sandbox.simulate}>
            Simulate again
          </Button>
        )}
      </div>
      {recording && <TimeBar sandbox={sandbox} recording={recording} />}
    </div>
  );
}

export function SandboxPage() {
  const [start, setStart] = useState<Start & { visit: number }>();
  useEffect(() => {
    const read = async () => {
      const linked = await parseFragment(location.hash).catch(() => ({ damaged: true }));
      setStart((old) => ({ setup: FIRST_SETUP, t: 0, ...linked, visit: (old?.visit ?? 0) + 1 }));
    };
    void read();
    addEventListener("hashchange", read);
    return () => removeEventListener("hashchange", read);
  }, []);
  return start ? <Sandbox key={start.visit} start={start} /> : null;
}

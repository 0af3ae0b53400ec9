// The interactive part of the sandbox: the ring of nodes with its tools, and the tables beside the ring.
import { useMemo, useState, type ReactNode } from "react";
import { Button } from "@/components/Button";
import { classNames } from "@/components/classNames";
import { SegmentedControl } from "@/components/SegmentedControl";
import { Picture } from "@/features/lab/player/Picture";
import { Journal, MessageDetails, Messages, Verdict } from "@/features/lab/sandbox/Events";
import { LogTable } from "@/features/lab/sandbox/LogTable";
import type { Recording } from "@/features/lab/sandbox/recording";
import { END_MS, type UntimedAction } from "@/features/lab/sandbox/setup";
import { StateTable } from "@/features/lab/sandbox/StateTable";
import { clickOn, linkFaultsAt, nextWrite, separatedAt, TOOLS, type Tool } from "@/features/lab/sandbox/tools";
import type { Sandbox } from "@/features/lab/sandbox/useSandbox";

const THE_END = "The sandbox ends after 60 s of simulated time. Go back on the timeline, or start over.";

interface ClusterProps {
  sandbox: Sandbox;
  recording: Recording;
  // The switches for the protections.
  children: ReactNode;
}

export function Cluster({ sandbox, recording, children }: ClusterProps) {
  const { t, setup, pending, playing } = sandbox;
  const [tool, setTool] = useState<Tool>("crash");
  const [firstEnd, setFirstEnd] = useState<string>();
  const [refusal, setRefusal] = useState<string>();
  const [selectedMessage, setSelectedMessage] = useState<number>();
  const scene = useMemo(() => recording.sceneAt(t), [recording, recording.count(t)]);
  const flights = recording.flightsAt(t);
  const inFlight = playing ? undefined : flights.filter(({ lost }) => !lost);
  const inspected = inFlight?.find(({ event }) => event.n === selectedMessage);
  const leader = scene.leaders[0];
  const ended = t >= END_MS;

  const act = (...actions: UntimedAction[]) => actions.length > 0 && !ended && sandbox.act(actions);
  const drop = (number: number) => act({ do: "drop_message", number });
  const write = (node: string) => nextWrite(setup, t, node);
  const context = {
    tool,
    size: setup.nodes,
    separated: separatedAt(setup, t),
    linkFaults: linkFaultsAt(setup, t),
    pending,
    write,
    firstEnd,
  };
  const clickOf = (id: string) => clickOn(scene.nodes.find((node) => node.id === id)!, context);
  const onClick = (id: string) => {
    const click = clickOf(id);
    setFirstEnd(tool === "cut" && firstEnd === undefined ? id : undefined);
    setRefusal(click.refusal);
    act(...click.actions);
  };
  const onTool = (next: Tool) => {
    setTool(next);
    setFirstEnd(undefined);
    setRefusal(undefined);
  };
  const onMessage = (number: number) => {
    sandbox.setPlaying(false);
    setSelectedMessage(number === inspected?.event.n ? undefined : number);
  };

  return (
    <div className="grid grid-cols-1 gap-3 wide:grid-cols-2 xl:grid-cols-[minmax(0,6fr)_minmax(0,5fr)_minmax(0,4fr)]">
      <section
        aria-label="Cluster"
        className="flex flex-col gap-2 self-start rounded-lg border border-line bg-panel p-3"
      >
        <div className="max-sm:text-xs max-sm:[&_label]:px-1 max-sm:[&_label]:py-2">
          <SegmentedControl label="Effect of a click on a node" options={TOOLS} selected={tool} onSelect={onTool} />
        </div>
        <p
          role="status"
          className={classNames(
            "text-center text-balance max-sm:min-h-[2lh]",
            ended || refusal ? "text-down" : "text-muted",
          )}
        >
          {ended ? THE_END : (refusal ?? TOOLS.find(({ id }) => id === tool)!.hint)}
        </p>
        <div className="mx-auto w-full max-w-[max(22rem,100dvh-19rem)] max-wide:max-w-md">
          <Picture
            scene={scene.picture}
            flights={flights}
            t={t}
            nodeButtons={{ labelOf: (id) => clickOf(id).label, onClick, selected: firstEnd }}
            selectedMessage={inspected?.event.n}
            onMessage={onMessage}
          />
        </div>
        <div className="relative flex flex-wrap justify-center gap-2">
          <Button disabled={!leader || ended} onClick={() => act(write(leader!.id))}>
            Write to the leader
          </Button>
          <Button disabled={!scene.anyCut || ended} onClick={() => act({ do: "heal" })}>
            Repair the network
          </Button>
          {inspected && (
            <section
              aria-label="Selected message"
              className="-bottom-2.5 w-full rounded-lg border border-accent bg-panel px-3 shadow-md wide:absolute"
            >
              <MessageDetails flight={inspected} onDrop={drop} />
            </section>
          )}
        </div>
      </section>
      <div className="flex flex-col gap-3">
        <Verdict violations={recording.violationsAt(t)} />
        <LogTable scene={scene} />
        <StateTable scene={scene} t={t} />
      </div>
      <div className="grid gap-3 wide:max-xl:col-span-2 wide:max-xl:grid-cols-2 xl:sticky xl:top-3 xl:row-span-2 xl:h-[calc(100dvh-11rem)] xl:grid-rows-2">
        <Journal lines={scene.journal} />
        {children}
      </div>
      <Messages flights={inFlight} onDrop={drop} />
    </div>
  );
}

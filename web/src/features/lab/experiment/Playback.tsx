// Plays the runs of an experiment, beside the switch that chooses between them.
import { useRef, useState } from "react";
import type { Protection, RunName } from "@/api/lab";
import type { Story } from "@/api/story";
import { Player } from "@/features/lab/player/Player";
import { RunSwitch } from "@/features/lab/RunSwitch";
import { Outcome } from "@/features/lab/story/Outcome";
import { listProtections } from "@/features/lab/story/rows";

interface PlaybackProps {
  story: Story;
  protections: Protection[];
  // Whether to play before the user has touched the switch.
  autoplay: boolean;
  // How the simulation differs from a real event.
  differs?: string | undefined;
}

export function Playback({ story, protections, autoplay, differs }: PlaybackProps) {
  const [chosen, setRun] = useState<RunName>();
  const run = chosen ?? "off";
  const compared = protections.filter(({ name }) => story.document.compare.includes(name));
  const player = useRef<HTMLDivElement>(null);
  const replay = (next: RunName) => {
    setRun(next);
    player.current!.scrollIntoView({ block: "nearest" });
  };
  return (
    <section
      aria-label="Simulation"
      className="grid grid-cols-1 gap-x-8 gap-y-3 @3xl:grid-cols-[minmax(0,1fr)_19rem] @3xl:grid-rows-[auto_1fr]"
    >
      {story.off && (
        <RunSwitch run={run} onChange={replay}>
          Replay with <b>{listProtections(story.document.compare, protections)}</b>
        </RunSwitch>
      )}
      <div ref={player} className="@3xl:order-first @3xl:row-span-2">
        <Player
          story={story}
          run={run}
          protections={protections}
          autoplay={autoplay || chosen !== undefined}
          compact
          inArticle
        />
      </div>
      <div className="flex flex-col gap-3">
        {compared.map(({ name, explanation }) => (
          <p key={name}>{explanation}</p>
        ))}
        <Outcome outcome={(story[run] ?? story.on).outcome} />
        {differs && <p className="text-muted">{differs}</p>}
      </div>
    </section>
  );
}

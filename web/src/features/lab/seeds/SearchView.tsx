// One search for a bug: its buttons, the damage that it has found, the seeds, the shrinking, and the story.
import type { Protection } from "@/api/lab";
import type { Run } from "@/api/story";
import { Button } from "@/components/Button";
import { Player } from "@/features/lab/player/Player";
import { BugStory } from "@/features/lab/seeds/BugStory";
import { formatCount } from "@/features/lab/seeds/Figures";
import { SEEDS } from "@/features/lab/seeds/search";
import { SeedGrid } from "@/features/lab/seeds/SeedGrid";
import { Shrinking } from "@/features/lab/seeds/Shrinking";
import { useSearch, type Search } from "@/features/lab/seeds/useSearch";
import { Failure, NoFailure } from "@/features/lab/seeds/Verdict";
import { Outcome } from "@/features/lab/story/Outcome";
import { Problem } from "@/features/lab/tasks/TaskStatus";

const STATUS = { idle: "", searching: "Searching…", shrinking: "Shrinking…", stopped: "Stopped.", done: "Done." };

// Returns the seed with which the search goes on. A failed seed whose shrinking was stopped runs again.
function nextSeed({ results, failure, phase, error }: Search): number {
  if (failure) return phase === "stopped" && !error ? failure.seed : failure.seed + 1;
  const gap = results.findIndex((result) => !result);
  return (gap < 0 ? results.length : gap) + 1;
}

function wrongAnswerIn({ steps }: Run): number | undefined {
  const index = steps.findLastIndex(({ kind, bad }) => kind === "client" && bad);
  return index < 0 ? undefined : index;
}

export function SearchView({ off, protections }: { off: string[]; protections: Protection[] }) {
  const search = useSearch(off);
  const { phase, results, failure, shrinking, story, error } = search;
  const running = phase === "searching" || phase === "shrinking";
  const next = nextSeed(search);
  return (
    <>
      <section aria-label="Search" className="flex flex-col gap-3">
        <div className="flex flex-wrap items-center gap-3">
          <Button variant={running ? "plain" : "primary"} onClick={running ? search.stop : () => search.start(1)}>
            {running ? "Stop" : `Run ${formatCount(SEEDS)} seeds`}
          </Button>
          {!running && next > 1 && next <= SEEDS && (
            <Button onClick={() => search.start(next)}>Go on with seed {next}</Button>
          )}
          <p role="status" className="text-muted">
            {failure && `Seed ${failure.seed} has failed.`} {STATUS[phase]}
          </p>
        </div>
        {story && (
          <section aria-label="Damage" className="rounded-lg border border-down px-4 py-3 text-base">
            <Outcome outcome={story.on.outcome} />
            <div className="mx-auto mt-2 max-w-2xl">
              <Player
                story={story}
                run="on"
                protections={protections}
                step={wrongAnswerIn(story.on)}
                caption={({ text }) => (text === story.on.outcome.text ? "Here the rule is broken." : text)}
                compact
                inArticle
              />
            </div>
          </section>
        )}
        <SeedGrid results={results} />
        {failure && !running && <Failure failure={failure} off={off} />}
        {phase === "done" && !failure && <NoFailure results={results} off={off} />}
        {phase === "done" && failure && !story && (
          <p>The lab cannot replay this kind of violation, so there is no story. The command shows all its events.</p>
        )}
      </section>
      {(shrinking || phase === "shrinking") && <Shrinking progress={shrinking} running={phase === "shrinking"} />}
      {error && <Problem>{`The search cannot go on: ${error}`}</Problem>}
      {story && <BugStory story={story} />}
    </>
  );
}

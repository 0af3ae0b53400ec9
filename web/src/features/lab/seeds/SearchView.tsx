// One search for a bug: its buttons, the seeds, the shrinking, and the story.
import { Button } from "@/components/Button";
import { BugStory } from "@/features/lab/seeds/BugStory";
import { formatCount } from "@/features/lab/seeds/Figures";
import { SEEDS } from "@/features/lab/seeds/search";
import { SeedGrid } from "@/features/lab/seeds/SeedGrid";
import { Shrinking } from "@/features/lab/seeds/Shrinking";
import { useSearch, type Search } from "@/features/lab/seeds/useSearch";
import { Failure, NoFailure } from "@/features/lab/seeds/Verdict";
import { Problem } from "@/features/lab/tasks/TaskStatus";

const STATUS = { idle: "", searching: "Searching…", shrinking: "Shrinking…", stopped: "Stopped.", done: "Done." };

// Returns the seed with which the search goes on. A failed seed whose shrinking was stopped runs again.
function nextSeed({ results, failure, phase, error }: Search): number {
  if (failure) return phase === "stopped" && !error ? failure.seed : failure.seed + 1;
  const gap = results.findIndex((result) => !result);
  return (gap < 0 ? results.length : gap) + 1;
}

export function SearchView({ off }: { off: string[] }) {
  const search = useSearch(off);
  const { phase, results, failure, shrinking, story, error } = search;
  const running = phase === "searching" || phase === "shrinking";
  const next = nextSeed(search);
  return (
    <>
      <section aria-label="Search" className="flex flex-col gap-3">
        <h2 className="text-base font-bold">1. Search</h2>
        <div className="flex flex-wrap items-center gap-3">
          <Button variant={running ? "plain" : "primary"} onClick={running ? search.stop : () => search.start(1)}>
            {running ? "Stop" : `Run ${formatCount(SEEDS)} seeds`}
          </Button>
          {!running && next > 1 && next <= SEEDS && (
            <Button onClick={() => search.start(next)}>Go on with seed {next}</Button>
          )}
          <p role="status" className="text-muted">
            {STATUS[phase]} {story && "The story is below."}
          </p>
        </div>
        <SeedGrid results={results} />
        {failure && <Failure failure={failure} off={off} />}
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

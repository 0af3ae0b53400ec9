// The page "Find a bug": the simulator runs random seeds, shrinks a seed that fails, and tells that run as a story.
import { useEffect, useState } from "react";
import { pathOf } from "@/features/lab/address/paths";
import { Choice, isChoice } from "@/features/lab/seeds/Choice";
import { SearchView } from "@/features/lab/seeds/SearchView";
import { Problem } from "@/features/lab/tasks/TaskStatus";
import { useProtections } from "@/features/lab/tasks/useProtections";

// This bug shrinks to a few faults, and is easy to understand: a node forgets its vote in a restart.
const FIRST_CHOICE = ["vote_persistence"];

const IDEAS = {
  Seeds: "A seed is a number that decides every random choice of one run. The same seed always gives the same run.",
  Faults: "While clients read and write, the simulator crashes nodes, cuts the network and damages disks.",
  Checkers: "After every step, checkers test Raft’s rules, such as “a committed write is never lost”.",
  Shrinking: "A failing run is long. The simulator removes all that the failure does not need, until you can read it.",
};

const choiceInAddress = () =>
  new URLSearchParams(location.hash.slice(1)).get("without")?.split(",").filter(Boolean) ?? FIRST_CHOICE;

export function SeedsPage() {
  const { protections, failure } = useProtections();
  const [chosen, setChosen] = useState(choiceInAddress);
  useEffect(() => {
    const read = () => setChosen(choiceInAddress());
    addEventListener("hashchange", read);
    return () => removeEventListener("hashchange", read);
  }, []);
  const off = isChoice(protections, chosen) ? chosen : FIRST_CHOICE;
  const choose = (names: string[]) => {
    // The event "hashchange" comes later. Until then, React would reset the menu to the previous choice.
    setChosen(names);
    location.replace(`#without=${names}`);
  };
  return (
    <article className="@container mx-auto flex max-w-[60rem] flex-col gap-4 px-4 pt-5 pb-12 text-sm leading-normal wide:px-8">
      <div className="flex flex-col gap-3">
        <h1 className="text-xl leading-tight font-bold tracking-tight wide:text-2xl">Find a bug</h1>
        <p className="text-[0.9375rem]">
          The worst bugs need bad luck: a crash at just the wrong moment. Plant a bug by switching off one of Raft’s
          protections, and watch a simulator find it. Raftly’s real Raft code runs in your browser, with simulated time,
          disks and network.
        </p>
      </div>
      {failure && <Problem>{`The lab cannot start: ${failure}`}</Problem>}
      {!failure && protections.length === 0 && <p className="appears-late text-muted">Loading the lab…</p>}
      {protections.length > 0 && (
        <>
          <Choice protections={protections} off={off} onChange={choose} />
          <SearchView key={off.join()} off={off} protections={protections} />
        </>
      )}
      <dl className="mt-4 grid gap-x-6 gap-y-2 @lg:grid-cols-2 @4xl:grid-cols-4">
        {Object.entries(IDEAS).map(([term, text]) => (
          <div key={term}>
            <dt className="font-semibold">{term}</dt>
            <dd className="text-muted">{text}</dd>
          </div>
        ))}
      </dl>
      <p className="text-muted">
        The stories on this page use Raft’s own words, such as log, entry and term. If they are new to you, take the{" "}
        <a href={pathOf("lessons")} className="text-accent underline">
          lessons
        </a>{" "}
        first.
      </p>
    </article>
  );
}

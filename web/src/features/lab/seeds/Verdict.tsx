// Says how a search has ended, and what that proves.
import type { SeedResult } from "@/api/engine/seeds";
import { Words } from "@/components/Words";
import { formatCount } from "@/features/lab/seeds/Figures";
import { SEEDS } from "@/features/lab/seeds/search";
import { Outcome } from "@/features/lab/story/Outcome";

export function Failure({ failure, off }: { failure: SeedResult; off: string[] }) {
  const without = off.length > 0 ? ` --without ${off.join()}` : "";
  return (
    <div className="flex flex-col gap-2">
      <Outcome outcome={{ text: `Seed ${failure.seed} has found a violation.`, bad: true }} />
      {off.length === 0 && <p>All protections are on, so you have found a bug in Raftly. Please report it.</p>}
      <p>This command repeats exactly the same run on any computer:</p>
      <code className="font-mono text-[0.8125rem] select-all">
        <Words text={`raftly-sim --seed ${failure.seed} --trace${without}`} />
      </code>
      <details>
        <summary className="cursor-pointer">The checker’s report</summary>
        <p className="mt-1 font-mono text-xs wrap-anywhere whitespace-pre-line">{failure.violation}</p>
      </details>
    </div>
  );
}

export function NoFailure({ results, off }: { results: (SeedResult | undefined)[]; off: string[] }) {
  const failed = results.filter((result) => result?.passed === false).length;
  if (failed > 0) return <p>The search is complete. Failed seeds: {failed}.</p>;
  const undecided = results.filter((result) => result?.undecided).length;
  return (
    <div className="flex flex-col gap-2 rounded-lg bg-leader/6 px-4 py-3">
      <Outcome outcome={{ text: `All ${formatCount(SEEDS)} seeds have passed.`, bad: false }} />
      <p>
        {off.length > 0
          ? "A protection was off, and no checker has noticed. This shows the limit of random testing: a run finds a bug only if the right faults happen in the right order."
          : "In none of these runs did a checker see a broken rule, such as a lost write or two leaders in one term."}
      </p>
      <p>
        That does not prove that the code is correct. The seeds cover a tiny part of all possible runs, the checkers see
        only what they were written to see, and real disks and networks can fail in ways that the simulator does not
        know.
      </p>
      {undecided > 0 && <p>Seeds with too many possible orders to check all answers of the clients: {undecided}.</p>}
    </div>
  );
}

// Lets the user choose which protection to switch off, and says how soon random seeds find its absence.
import quickBugs from "@lab/quick_bugs.json";
import type { Protection } from "@/api/lab";

interface ChoiceProps {
  protections: Protection[];
  off: string[];
  onChange: (off: string[]) => void;
}

const withinOf = (off: string[]) => quickBugs.find((bug) => bug.off.join() === off.join())?.within;

// Returns the choices in groups, beginning with the bugs that the fewest seeds find.
function groupsOf(protections: Protection[]): { label: string; choices: string[][] }[] {
  const quick = [...new Set(quickBugs.map(({ within }) => within))].map((limit) => ({
    label: `Found within ${limit} seeds`,
    choices: quickBugs.filter(({ within }) => within === limit).map(({ off }) => off),
  }));
  const rare = protections.map(({ name }) => [name]).filter((off) => !withinOf(off));
  return [...quick, { label: "Found later, without a story, or never", choices: rare }];
}

export const isChoice = (protections: Protection[], off: string[]): boolean =>
  off.length === 0 || groupsOf(protections).some(({ choices }) => choices.some((one) => one.join() === off.join()));

function oddsOf(off: string[]): string {
  if (off.length === 0) return "This is Raftly with all its protections. No seed should fail.";
  const within = withinOf(off);
  if (within) return `One of the first ${within} seeds finds this bug.`;
  return (
    "When we measured, none of the first 40 seeds found this bug in a way that the lab can replay, and perhaps none " +
    "of the 1,000 will. Such a bug needs an unlikely order of events, is covered by another protection, or does harm " +
    "that the lab’s checkers do not look for. Raftly has a hand-written test for it."
  );
}

export function Choice({ protections, off, onChange }: ChoiceProps) {
  const named = (names: string[]) => names.map((name) => protections.find((one) => one.name === name)!);
  const wordsOf = (names: string[]) => named(names).map(({ words }) => words);
  return (
    <div className="flex flex-col gap-2">
      <label className="flex flex-col items-start gap-1 font-semibold">
        Protection to switch off
        <select
          value={off.join()}
          onChange={({ target }) => onChange(target.value.split(",").filter(Boolean))}
          className="w-full max-w-md rounded-md border border-line bg-raised px-2 py-1.5 font-normal"
        >
          <option value="">none: all protections stay on</option>
          {groupsOf(protections).map(({ label, choices }) => (
            <optgroup key={label} label={label}>
              {choices.map((names) => (
                <option key={names.join()} value={names.join()}>
                  {wordsOf(names).join(" + ")}
                </option>
              ))}
            </optgroup>
          ))}
        </select>
      </label>
      {named(off).map(({ name, explanation }) => (
        <p key={name}>
          <span className="text-muted">The rule that the nodes no longer follow:</span> {explanation}
        </p>
      ))}
      <p className="text-muted">{oddsOf(off)}</p>
    </div>
  );
}

// The help for an exercise: hints that appear one by one, the solution, the protections, and a link to the lab.
import { useEffect, useState } from "react";
import type { LabDocument } from "@/api/lab";
import type { Exercise } from "@/api/lessons";
import { Button } from "@/components/Button";
import { linkToExperiment } from "@/features/lab/address/paths";
import { DIMMED, TextLink } from "@/features/lab/lessons/Stage";
import { useProtections } from "@/features/lab/tasks/useProtections";
import { RichText } from "@/features/lab/story/RichText";

export function Hints({ hints, onSolution }: { hints: string[]; onSolution: () => void }) {
  const [count, setCount] = useState(0);
  return (
    <div className="text-base leading-snug">
      <div aria-live="polite">
        {hints.slice(0, count).map((hint, index) => (
          <p key={hint} className="appears mb-2 rounded-xl bg-degraded-tint px-3 py-2">
            <b>Hint {index + 1}:</b> <RichText text={hint} />
          </p>
        ))}
      </div>
      <div className="flex flex-wrap gap-2 text-sm">
        {/* The button stays after the last hint, because it may have the focus. */}
        <Button aria-disabled={count >= hints.length} className={DIMMED} onClick={() => setCount(count + 1)}>
          {count >= hints.length ? "No more hints" : count === 0 ? "Give me a hint" : "Another hint"}
        </Button>
        <Button onClick={onSolution}>Show the solution</Button>
      </div>
    </div>
  );
}

export function Details({ exercise, document }: { exercise: Exercise; document: LabDocument | undefined }) {
  const [href, setHref] = useState<string>();
  // If the engine fails, the exercise itself reports the failure.
  const { protections } = useProtections();
  useEffect(() => void (document && linkToExperiment(document).then(setHref)), [document]);
  const names = [exercise.compare, exercise.experiment.off, exercise.protections?.map(({ name }) => name)].flat();
  const off = protections.filter(({ name }) => names.includes(name));
  return (
    <div className="flex flex-col gap-2 text-sm text-muted">
      {off.length > 0 && (
        <details>
          <summary>Technical details: the rules of Raft that are off</summary>
          <ul className="mt-1 flex list-disc flex-col gap-1 pl-5">
            {off.map(({ name, words, explanation }) => (
              <li key={name}>
                <b>{words}:</b> {explanation}
              </li>
            ))}
          </ul>
        </details>
      )}
      {href && (
        <p>
          <TextLink href={href}>Open this run in the full lab</TextLink>, where you can change everything.
        </p>
      )}
    </div>
  );
}

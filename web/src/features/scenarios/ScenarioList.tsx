import { Spinner } from "@/components/Spinner";
import { classNames } from "@/components/classNames";
import { scenarios } from "@/scenarios";
import { OutcomeMark } from "@/features/scenarios/OutcomeMark";
import { useSelector } from "@/state/hooks";

interface ScenarioListProps {
  selected: string;
  onSelect(id: string): void;
}

export function ScenarioList({ selected, onSelect }: ScenarioListProps) {
  const { running, latest } = useSelector((state) => state.runs);
  return (
    <ul className="grid grid-cols-[1fr_1fr] @md:grid-cols-[1fr_1fr_1fr] gap-1.5" aria-label="Scenarios">
      {scenarios.map(({ id, title }) => {
        const outcome = latest[id]?.verdict?.outcome;
        return (
          <li key={id}>
            <button
              type="button"
              aria-pressed={id === selected}
              onClick={() => onSelect(id)}
              className={classNames(
                "w-full rounded-md border px-2 py-1 text-left whitespace-nowrap",
                id === selected ? "border-accent bg-accent/10" : "border-line bg-raised hover:border-muted",
              )}
            >
              <span className="flex items-center justify-between gap-1 font-medium">
                {title}
                {running === id ? <Spinner /> : outcome && <OutcomeMark outcome={outcome} />}
              </span>
            </button>
          </li>
        );
      })}
    </ul>
  );
}

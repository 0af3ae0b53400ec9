import { classNames } from "@/components/classNames";
import { describePeriod } from "@/components/lanes/periods";
import { percentOf, place, type Period } from "@/components/time";
import { WithShortNames } from "@/components/WithShortNames";

interface MarkLaneProps<Mark> {
  title: string;
  marks: Mark[];
  // The text of a lane without marks.
  empty?: string;
  range: Period;
  color: string;
  labelOf(marks: NoInfer<Mark>[]): string;
  // Marks share a label if they begin within this percentage of the time axis.
  labelWidth: number;
}

// A lane of faults or writes. These may be too short to hold a text, so their labels are above them.
export function MarkLane<Mark extends Period>({
  title,
  marks,
  empty,
  range,
  color,
  labelOf,
  labelWidth,
}: MarkLaneProps<Mark>) {
  const groups: { left: number; marks: Mark[] }[] = [];
  for (const mark of marks) {
    const [left, last] = [percentOf(mark.from, range), groups.at(-1)];
    if (last && left - last.left <= labelWidth) last.marks.push(mark);
    else groups.push({ left, marks: [mark] });
  }
  const describe = (mark: Mark) => describePeriod(labelOf([mark]), mark);
  return (
    <>
      <span className="text-muted">{title}</span>
      <div
        role="img"
        aria-label={marks.map(describe).join("; ") || empty}
        data-lane={title}
        className={classNames(
          "relative flex h-6 overflow-hidden text-2xs leading-4 font-medium whitespace-nowrap",
          color,
        )}
      >
        {marks.length === 0 && <span className="font-normal text-muted">{empty}</span>}
        {/* The space between the labels shrinks if the last one would stick out. */}
        <span style={{ flexBasis: `${groups[0]?.left ?? 0}%` }} />
        {groups.map((group, i) => (
          <span key={i} className="px-1" style={{ flexBasis: `${(groups[i + 1]?.left ?? 100) - group.left}%` }}>
            <WithShortNames text={labelOf(group.marks)} />
          </span>
        ))}
        {marks.map((mark, i) => (
          <span
            key={i}
            title={describe(mark)}
            className="absolute bottom-0.5 h-1.5 min-w-1.5 rounded-full bg-current"
            style={{ ...place(mark, range), left: `${percentOf(mark.from, range)}%` }}
          />
        ))}
      </div>
    </>
  );
}

import { classNames } from "@/components/classNames";
import { formatTime } from "@/components/time";
import { WithShortNames } from "@/components/WithShortNames";
import type { Entry } from "@/features/timeline/entries";

export function TimelineRow({ entry: { at, kind, glyph, color, title, detail } }: { entry: Entry }) {
  const exact = new Date(at).toISOString();
  return (
    <li
      data-kind={kind}
      className="grid grid-cols-[1rem_1fr] items-baseline gap-x-1.5 py-1.5 wrap-anywhere @xs:grid-cols-[1rem_auto_1fr]"
    >
      <span aria-hidden="true" className={classNames("text-center", color)}>
        {glyph}
      </span>
      <time dateTime={exact} title={exact} className="font-mono text-xs text-muted">
        {formatTime(at)}
      </time>
      <div className="-col-start-2">
        <p>
          <WithShortNames text={title} />
        </p>
        {detail && <p className="line-clamp-3 text-xs text-muted">{detail}</p>}
      </div>
    </li>
  );
}

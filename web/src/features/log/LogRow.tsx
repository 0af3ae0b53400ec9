import { classNames } from "@/components/classNames";
import { indexLabel, type Cell, type Row } from "@/features/log/rows";

const STYLES: Record<Cell["status"], { className: string; glyph: string; text: string }> = {
  committed: { className: "bg-leader/20 text-leader", glyph: "✓", text: "committed" },
  replicated: { className: "bg-follower/20 text-follower", glyph: "•", text: "replicated, not yet committed" },
  conflicting: { className: "bg-follower/20 text-follower", glyph: "≠", text: "replicated, will be overwritten" },
  absent: { className: "bg-raised text-muted", glyph: "", text: "missing" },
  unknown: { className: "text-muted", glyph: "?", text: "unknown" },
};

export function LogRow({ row, nodes }: { row: Row; nodes: readonly string[] }) {
  const conflict = row.sides.length > 1;
  return (
    <tr data-index={row.index}>
      <th
        scope="row"
        title={indexLabel(row, String)}
        className="pr-1 text-right whitespace-nowrap font-mono font-normal text-muted"
      >
        {indexLabel(row)}
      </th>
      {row.cells.map(({ status, term }, i) => {
        const { className, glyph, text } = STYLES[status];
        const where = `${nodes[i]}: ${text}${term ? `, term ${term}` : ""}`;
        return (
          <td
            key={nodes[i]}
            title={where}
            data-status={status}
            className={classNames("rounded-sm text-center leading-4", className)}
          >
            <span aria-hidden="true">
              {glyph}
              {term > 0 && (
                <span className={classNames("pl-0.5 text-[10px]", conflict && "font-bold underline")}>t{term}</span>
              )}
            </span>
            <span className="sr-only">{text}</span>
          </td>
        );
      })}
      <td className="pl-1">
        {row.sides.map(({ term, internal, conflicting, data, details }) => (
          <div key={term} className={classNames("truncate", internal ? "text-muted" : "font-mono")} title={details}>
            {conflict && <span className="font-sans text-[10px] font-bold">t{term} </span>}
            {conflicting ? <s className="decoration-down/70">{data}</s> : data}
          </div>
        ))}
      </td>
    </tr>
  );
}

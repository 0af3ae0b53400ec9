// Shows the states that prove a bug in a user's application, and says which part of the application to examine.
import type { Report } from "@/api/story";
import { classNames } from "@/components/classNames";

function States({ columns, rows }: Report["states"]) {
  return (
    <table className="self-start text-left text-[0.8125rem]">
      <thead className="text-muted">
        <tr>
          <td />
          {columns.map((column) => (
            <th key={column} className="pl-5 font-normal">
              {column}
            </th>
          ))}
        </tr>
      </thead>
      <tbody className="font-mono wrap-anywhere">
        {rows.map(({ name, values }) => (
          <tr key={name} className="border-t border-line">
            <th className="py-0.5 font-normal">{name}</th>
            {values.map((value, column) => (
              <td key={column} className={classNames("pl-5", value !== values[0] && "font-bold text-down")}>
                {value}
                {value !== values[0] && <span aria-label="differs"> ✖</span>}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function Diagnosis({ report: { states, advice } }: { report: Report }) {
  if (advice.length === 0) return null;
  return (
    <section aria-label="Where to look" className="flex flex-col gap-2 rounded-lg border border-line px-4 py-3">
      <h2 className="font-semibold">Where to look</h2>
      {states.rows.length > 0 && <States {...states} />}
      {advice.map((paragraph) => (
        <p key={paragraph}>{paragraph}</p>
      ))}
    </section>
  );
}

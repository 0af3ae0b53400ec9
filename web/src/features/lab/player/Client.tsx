// Draws the client, with its request, the answer, and the writes for which it has an OK.
import { memo } from "react";
import { classNames } from "@/components/classNames";
import type { Scene } from "@/features/lab/player/scene";

const MAX_RECEIPTS = 2;

const OUTCOMES = {
  waiting: "border-dashed border-line text-muted",
  answered: "border-ink bg-ink font-bold text-panel",
  wrong: "border-down bg-down font-bold text-panel",
  failed: "border-down font-semibold text-down",
};

const ICONS = {
  "the shop": [
    "M4 11v10h16V11M10 21v-6h4v6",
    "M4 2h16l2 6a3.3 3.3 0 0 1-6.67 0a3.3 3.3 0 0 1-6.66 0A3.3 3.3 0 0 1 2 8z",
  ],
  "the client": ["M4 16l-2.5 4.5h21L20 16", "M4 4h16v12H4z"],
};

const BUBBLE =
  "appears line-clamp-3 rounded-[0.9em] border-2 px-[0.6em] py-[0.25em] dense:py-0 leading-tight wrap-anywhere";

export const Client = memo(function Client({ client }: { client: NonNullable<Scene["client"]> }) {
  const { name, exchange, receipts } = client;
  const isAnswered = exchange?.outcome === "answered" || exchange?.outcome === "wrong";
  return (
    <>
      <p className="h-[1.6em] dense:h-[1.15em] dense:leading-[1.15] truncate text-center small-85 text-muted first-letter:uppercase">
        {receipts.length > 0 && `${name} has an OK for ${receipts.length > MAX_RECEIPTS ? "…, " : ""}`}
        <b className="font-semibold text-ink">{receipts.slice(-MAX_RECEIPTS).join(", ")}</b>
      </p>
      <div className="grid h-[3.9em] dense:h-[2.9em] grid-cols-[1fr_auto_1fr] content-center items-center gap-[0.6em]">
        {exchange && (
          <p key={exchange.request} className={classNames(BUBBLE, "justify-self-end rounded-br-none border-ink")}>
            {exchange.request}
            {exchange.ticket && <b className="block small-85 text-delayed">{exchange.ticket}</b>}
          </p>
        )}
        <div className="col-start-2 flex flex-col items-center font-semibold">
          <svg
            aria-hidden="true"
            viewBox="0 0 24 22"
            className="w-[2.6em] dense:w-[1.7em] fill-none stroke-ink"
            strokeWidth={1.4}
            strokeLinejoin="round"
          >
            <path d={ICONS[name][0]} />
            <path d={ICONS[name][1]} className="fill-degraded-tint" />
          </svg>
          {name}
        </div>
        {exchange && (
          <p key={exchange.answer} className={classNames(BUBBLE, "justify-self-start", OUTCOMES[exchange.outcome])}>
            {isAnswered && <span className="font-normal">{exchange.node} says: </span>}
            {exchange.answer}
          </p>
        )}
      </div>
    </>
  );
});

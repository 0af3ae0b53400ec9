// The picture of a lesson: the shop at the top, the servers below it, and below each server the writes that it has.
import { classNames } from "@/components/classNames";
import { useSize } from "@/components/useSize";
import { describeScene } from "@/features/lab/lessons/scene/describeScene";
import type { Entry } from "@/features/lab/lessons/scene/entries";
import { Network } from "@/features/lab/lessons/scene/Network";
import type { Scene, Server } from "@/features/lab/lessons/scene/scene";
import { spaced } from "@/features/lab/lessons/scene/shop";

const MAX_RECEIPTS = 3;

const LOOKS: Record<Entry["state"], { style: string; mark?: string; legend?: string }> = {
  stored: { style: "border-follower bg-follower/10", legend: "a write that this server has stored" },
  snapshot: { style: "border-line bg-panel" },
  uncommitted: { style: "border-dashed border-candidate bg-degraded-tint", legend: "stored, but not committed" },
  committed: { style: "border-leader bg-healthy-tint", mark: "✔", legend: "committed" },
  unsafe: {
    style: "border-down bg-degraded-tint",
    mark: "!",
    legend: "this server only believes that it is committed",
  },
  removed: { style: "border-down bg-critical-tint text-down line-through", legend: "just deleted" },
};

const OUTCOMES = {
  waiting: "border-dashed border-line text-muted",
  answered: "border-ink bg-ink font-bold text-panel",
  failed: "border-down font-semibold text-down",
};

const BUBBLE = "appears rounded-[0.9em] border-2 px-[0.7em] py-[0.3em] wrap-anywhere";

function Shop({ scene: { exchange, receipts } }: { scene: Scene }) {
  return (
    <>
      <p className="min-h-[1.6em] text-center text-[0.85em] text-muted">
        {receipts.length > 0 && `The shop has an OK for: ${receipts.length > MAX_RECEIPTS ? "…, " : ""}`}
        <b className="font-semibold text-ink">{receipts.slice(-MAX_RECEIPTS).join(", ")}</b>
      </p>
      <div className="grid grid-cols-[1fr_auto_1fr] items-center gap-[0.6em]">
        {exchange && (
          <p key={exchange.request} className={classNames(BUBBLE, "justify-self-end rounded-br-none border-ink")}>
            {exchange.request}
          </p>
        )}
        <div className="col-start-2 flex flex-col items-center font-semibold">
          <svg
            aria-hidden="true"
            viewBox="0 0 24 22"
            className="w-[2.8em]"
            fill="none"
            stroke="currentColor"
            strokeWidth={1.4}
            strokeLinejoin="round"
          >
            <path d="M4 11v10h16V11M10 21v-6h4v6" />
            <path
              d="M4 2h16l2 6a3.3 3.3 0 0 1-6.67 0a3.3 3.3 0 0 1-6.66 0A3.3 3.3 0 0 1 2 8z"
              fill="var(--degraded-tint)"
            />
          </svg>
          the shop
        </div>
        {exchange && (
          <p key={exchange.answer} className={classNames(BUBBLE, "justify-self-start", OUTCOMES[exchange.outcome])}>
            {exchange.outcome === "answered" && <span className="font-normal">{exchange.server} says: </span>}
            {exchange.answer}
          </p>
        )}
      </div>
    </>
  );
}

function Column({ server: { role, title, notes, entries } }: { server: Server }) {
  return (
    <div className="row-span-2 grid min-w-0 grid-cols-1 grid-rows-subgrid text-center">
      <p className="min-h-[2.6em] leading-tight">
        <b className={classNames("block", role === "leader" ? "text-leader" : "font-medium")}>{title}</b>
        {notes.map((note) => (
          <span key={note} className="block text-[0.85em] text-muted">
            {note}
          </span>
        ))}
      </p>
      <div className="mx-auto flex min-h-[5.2em] w-full max-w-[11.5em] flex-col gap-[0.4em] rounded-[0.7em] bg-raised p-[0.35em]">
        {entries.length === 0 && <p className="m-auto text-[0.85em] text-muted">nothing stored</p>}
        {entries.map(({ index, text, state, notes }) => (
          <p
            key={`${index} ${text} ${state === "removed"}`}
            data-entry={state}
            className={classNames(
              "drops-in relative rounded-[0.5em] border-2 px-[0.2em] py-[0.25em] text-[0.9em] leading-tight font-medium wrap-anywhere transition-colors duration-500",
              LOOKS[state].style,
            )}
          >
            {LOOKS[state].mark && (
              <span
                className={classNames(
                  "absolute -top-[0.5em] -right-[0.4em] grid size-[1.35em] place-items-center rounded-full text-[0.85em] text-panel",
                  state === "unsafe" ? "bg-down" : "bg-leader",
                )}
              >
                {LOOKS[state].mark}
              </span>
            )}
            {spaced(text)}
            {notes.map((note) => (
              <span key={note} className="block text-[0.85em] font-normal">
                {note}
              </span>
            ))}
          </p>
        ))}
      </div>
    </div>
  );
}

// Explains only what the picture contains at the moment.
function Legend({ scene: { servers, links, walls, messages } }: { scene: Scene }) {
  const states = new Set(servers.flatMap(({ entries }) => entries.map(({ state }) => state)));
  const looks = Object.entries(LOOKS).filter(([state, { legend }]) => legend && states.has(state as Entry["state"]));
  return (
    <div className="mt-[0.9em] flex min-h-[1.5em] flex-wrap justify-center gap-x-[1.4em] gap-y-[0.2em] text-[max(0.75em,12px)] text-muted">
      {looks.map(([state, { style, mark, legend }]) => (
        <p key={state} className="flex items-center gap-[0.4em]">
          <span className={classNames("h-[1.3em] w-[2em] rounded border-2 text-center leading-none", style)}>
            {mark}
          </span>
          {legend}
        </p>
      ))}
      {messages.length > 0 && <p className="motion-reduce:hidden">● a moving dot is a message</p>}
      {links.some(({ state }) => state === "one-way") && (
        <p>
          <b className="text-delayed">▶</b> messages get through only in this direction
        </p>
      )}
      {(walls.length > 0 || links.some(({ state }) => state === "cut")) && (
        <p>
          <b className="text-down">✕</b> the network is cut here
        </p>
      )}
    </div>
  );
}

export function Picture({ scene }: { scene: Scene }) {
  const [box, { width }] = useSize<HTMLDivElement>();
  const fontSize = Math.max(13, Math.min(width / 34, innerHeight / 40));
  return (
    <div ref={box} role="img" aria-label={describeScene(scene)} className="w-full leading-snug" style={{ fontSize }}>
      <Shop scene={scene} />
      <Network scene={scene} width={Math.max(width / fontSize, 20)} />
      <div className="grid auto-cols-fr grid-flow-col grid-rows-[auto_auto] gap-[0.3em]">
        {scene.servers.map((server) => (
          <Column key={server.id} server={server} />
        ))}
      </div>
      <Legend scene={scene} />
    </div>
  );
}

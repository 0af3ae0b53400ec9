// Describes the picture of a lesson in words, for screen readers.
import type { Entry } from "@/features/lab/lessons/scene/entries";
import type { Scene, Server } from "@/features/lab/lessons/scene/scene";
import type { Exchange } from "@/features/lab/lessons/scene/shop";

const STATES: Record<Entry["state"], string> = {
  stored: "",
  snapshot: "",
  committed: " (committed)",
  uncommitted: " (not committed)",
  unsafe: " (only believed to be committed)",
  removed: " (just deleted)",
};

function describeServer({ id, title, notes, entries }: Server): string {
  const about = [title, ...notes].filter(Boolean).join(", ");
  const writes = entries.map(({ text, notes, state }) => [text, ...notes].join(" ") + STATES[state]);
  return `${id}${about && ` (${about})`} has ${writes.join(", ") || "stored nothing"}.`;
}

const describeExchange = ({ server, request, answer }: Exchange) =>
  `The shop's request${server ? ` to ${server}` : ""}: “${request}”. Result: ${answer}.`;

export function describeScene({ servers, links, walls, exchange, receipts }: Scene): string {
  const ids = servers.map(({ id }) => id);
  const cut = links
    .filter(({ state }) => state === "cut")
    .map(({ from, to }) => [ids[from], ids[to]].sort().join(" and "));
  const sides = [0, ...walls].map((first, index) => ids.slice(first, walls[index]).join(", "));
  return [
    ...servers.map(describeServer),
    walls.length > 0 && `The network is cut into separate sides: ${sides.join("; ")}.`,
    cut.length > 0 && `The network is cut between ${cut.join(", and between ")}.`,
    ...links.map(
      ({ from, to, state }) => state === "one-way" && `${ids[from]} reaches ${ids[to]}, but nothing comes back.`,
    ),
    exchange && describeExchange(exchange),
    receipts.length > 0 && `The shop has an OK for ${receipts.join(", ")}.`,
  ]
    .filter(Boolean)
    .join(" ");
}

// Describes every action that an experiment can contain. The editor builds its forms from these tables.
import type { Action } from "@/api/lab";

export type FieldName = Exclude<keyof Action, "do">;

export type Field = { name: FieldName; label: string; optional?: boolean } & (
  | { type: "node"; initial?: string; none?: string }
  | { type: "nodes"; initial?: string[] }
  | { type: "number"; initial?: number; min: number; max: number; fractions?: boolean }
  | { type: "text"; initial?: string; word?: boolean }
  | { type: "flag"; initial?: boolean }
);

export interface ActionKind {
  group: string;
  label: string;
  fields: Field[];
}

export const MAX_DURATION_MS = 60_000;
const MAX_INTEGER = Number.MAX_SAFE_INTEGER;

const node: Field = { name: "node", label: "Node", type: "node", initial: "leader" };
const nodeOr = (none: string): Field => ({ name: "node", label: "Node", type: "node", optional: true, none });
const link: Field[] = [
  { name: "from", label: "From", type: "node", initial: "L" },
  { name: "to", label: "To", type: "node", initial: "F1" },
];
const word = (name: FieldName, label: string, initial: string): Field => ({
  name,
  label,
  type: "text",
  word: true,
  initial,
});
const integer = (name: FieldName, label: string, initial: number, min: number, max: number): Field => ({
  name,
  label,
  type: "number",
  initial,
  min,
  max,
});
const ms = (label: string, initial: number, min = 0): Field => ({
  name: "ms",
  label: `${label} (ms)`,
  type: "number",
  fractions: true,
  initial,
  min,
  max: MAX_DURATION_MS,
});
const nodes = (name: FieldName, label: string): Field => ({ name, label, type: "nodes", optional: true });
const flag = (name: FieldName, label: string): Field => ({ name, label, type: "flag", optional: true });

const key = word("key", "Key", "x");
const value = word("value", "Value", "1");
const percent = integer("percent", "Share (%)", 50, 0, 100);
const text: Field = { name: "text", label: "Where this text is stored", type: "text", optional: true };
const timeout: Field = {
  name: "timeout_ms",
  label: "Timeout (ms)",
  type: "number",
  optional: true,
  fractions: true,
  min: 1,
  max: 2 * MAX_DURATION_MS,
};
const retries: Field = { name: "retries", label: "Retries", type: "number", optional: true, min: 0, max: 100 };

const GROUPS: Record<string, Record<string, [label: string, ...fields: Field[]]>> = {
  Clients: {
    put: ["Write a key", node, key, value, timeout, retries],
    get: ["Read a key", node, key, timeout],
    append: ["Append to a key", node, key, value, timeout, retries],
    add: ["Add to a key", node, key, integer("number", "Amount", 1, -MAX_INTEGER, MAX_INTEGER), timeout, retries],
    delete: ["Delete a key", node, key, timeout, retries],
  },
  Network: {
    isolate: ["Isolate a node", node],
    partition: ["Split the network", { name: "nodes", label: "One side", type: "nodes", initial: ["L"] }],
    cut: ["Cut a link one way", ...link],
    delay: ["Delay messages", ...link, ms("Delay", 100)],
    loss: ["Lose messages", ...link, percent],
    duplicate: ["Duplicate messages", ...link, percent],
    drop_message: ["Drop one message", integer("number", "Message number", 1, 1, MAX_INTEGER)],
    heal: ["Repair the network", nodeOr("all nodes")],
  },
  Processes: {
    crash: ["Kill a process", node],
    stop: ["Stop a process", node],
    power_loss: ["Cut the power", node, flag("torn", "Tear the last write")],
    start: ["Start", nodeOr("all stopped nodes")],
    pause: ["Pause a process", node],
    resume: ["Resume a process", node],
    clock_skew: ["Change a clock's speed", node, integer("ppm", "Parts per million", 100_000, -500_000, 500_000)],
    set_election_timeout: ["Set the election timeout", node, ms("Timeout", 300, 10)],
    time_out: ["Make an election timer run out", { ...node, initial: "F1" }],
    flip_memory: ["Flip a bit in memory", node, key],
  },
  Disks: {
    slow_disk: ["Slow down a disk", node, ms("Extra time per sync", 200)],
    full_disk: ["Fill or free a disk", node, { name: "full", label: "Full", type: "flag", initial: true }],
    fail_sync: ["Fail the next sync", node],
    flip_bit: ["Flip a bit on disk", node, text],
    bad_sector: ["Make a sector unreadable", node, text],
    lose_directory: ["Lose a data directory", node],
    snapshot: ["Take a snapshot", node],
  },
  Members: {
    member: [
      "Change the members",
      node,
      timeout,
      nodes("learn", "Add as learners"),
      flag("promote", "Promote the learners"),
      nodes("vote", "Add as voters"),
      nodes("leave", "Remove"),
      { name: "replace", label: "Replace", type: "node", optional: true, none: "no node" },
    ],
  },
};

export const ACTION_GROUPS = Object.keys(GROUPS);

// Maps the `do` field of an action to the description of that kind of action.
export const ACTION_KINDS: ReadonlyMap<string, ActionKind> = new Map(
  Object.entries(GROUPS).flatMap(([group, kinds]) =>
    Object.entries(kinds).map(([name, [label, ...fields]]) => [name, { group, label, fields }] as const),
  ),
);

// Creates an action of the given kind. Each field takes its value from `like` if possible, and else has its default.
// An optional node always begins empty: an action that can apply to all nodes does so until the user chooses one.
export function createAction(kind: string, like: Pick<Action, "at_ms"> & Partial<Action>): Action {
  const values = (ACTION_KINDS.get(kind)?.fields ?? []).map(({ name, type, optional, initial }) => {
    const inherited = (type === "node" && optional) || like[name] === "" ? undefined : like[name];
    return [name, inherited ?? initial];
  });
  return { at_ms: like.at_ms, do: kind, ...Object.fromEntries(values.filter(([, value]) => value !== undefined)) };
}

// Templates that describe the fields of an action; "_" stands for the value. The default is the name, then the value.
const PHRASES: Record<string, string> = {
  node: "on _",
  nodes: "one side: _",
  ms: "_ ms",
  percent: "_ %",
  ppm: "_ ppm",
  timeout_ms: "waits\u00a0_\u00a0ms",
  retries: "retries:\u00a0_",
};

// Lists the fields of an action in one line, for example "on L, k=v, waits 1000 ms".
export function describeFields({ at_ms: _, do: _kind, ...fields }: Action): string {
  const phrase = ([name, value]: [string, unknown]) => {
    if (name === "key") return fields.value === undefined ? `key ${value}` : `${value}=${fields.value}`;
    if (typeof value === "boolean") return value ? name : `not ${name}`;
    return (PHRASES[name] ?? `${name} _`).split("_").join([value].flat().join(" and "));
  };
  return Object.entries(fields)
    .filter(([name]) => name !== "value")
    .map(phrase)
    .join(", ");
}

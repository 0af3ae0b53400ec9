// Shortens `text` to at most `length` characters by removing its middle.
export function shorten(text: string, length: number): string {
  if (text.length <= length) return text;
  const tail = Math.floor((length - 1) / 2);
  return `${text.slice(0, length - 1 - tail)}…${text.slice(text.length - tail)}`;
}

const CONTEXT = 4;

// Shortens node names to at most `length` characters, such that different names remain different.
export function shortNames(names: readonly string[], length: number): string[] {
  const cores = withoutSharedWords(names);
  const attempts = [
    withoutSharedEnds(names, length),
    names.map((name, i) => (name.length <= length ? name : shorten(cores[i]!, length))),
    ...Array.from(cores[0] ?? "", (_, start) => cores.map((core) => excerpt(core, start, length))),
  ];
  return (
    attempts.find((short) => new Set(short).size === new Set(names).size && !short.includes("")) ??
    cores.map((core, i) => `${i + 1}:${core}`.slice(0, length - 1) + "…")
  );
}

// Removes the words that occur in every name. For example, kv-eu-replica-1 and kv-us-replica-2 become eu-1 and us-2.
function withoutSharedWords(names: readonly string[]): string[] {
  const split = names.map((name) => name.split(/[-._]/));
  return split.map((words) => words.filter((word) => !split.every((other) => other.includes(word))).join("-"));
}

function excerpt(text: string, start: number, length: number): string {
  const rest = (start > 0 ? "…" : "") + text.slice(start);
  return rest.length <= length ? rest : `${rest.slice(0, length - 1)}…`;
}

// Trims the prefix and the suffix that all names share. For example, kv-eu-replica-1.example becomes …replica-1….
function withoutSharedEnds(names: readonly string[], length: number): string[] {
  const start = commonStart(names);
  const end = Math.min(
    commonStart(names.map((name) => [...name].reverse().join(""))),
    Math.min(...names.map((name) => name.length)) - start,
  );
  const after = end > 0 ? "…" : "";
  // If every name has room, also show the characters just before the part in which the names differ.
  const room = length - (Math.max(...names.map((name) => name.length)) - start - end) - after.length - 1;
  const before = room < CONTEXT ? "" : (names[0] ?? "").slice(Math.max(0, start - room), start);
  const context = before.length === start ? before : `…${before.replace(/^[^-._]*[-._](?=.)/, "")}`;
  return names.map((name) => {
    if (name.length <= length) return name;
    if (names.length === 1) return shorten(name, length);
    const core = name.slice(start, name.length - end);
    return room < 0 ? shorten(core, length) : context + core + after;
  });
}

function commonStart(names: readonly string[]): number {
  const [first = "", ...others] = names;
  let length = 0;
  while (length < first.length && others.every((other) => other[length] === first[length])) ++length;
  return length;
}

// Tells entries that are committed from those that a node only believes to be.
import type { Trace } from "@/api/lab";
import type { LogEntry } from "@/api/traceEvents";

// Requires: a node treats the entry as committed after `count` events.
export const isOnlyBelieved = ({ beliefs = [] }: Trace, [index, term]: LogEntry, count: number): boolean =>
  beliefs.some((belief) => belief.index === index && belief.term === term && count < (belief.until ?? Infinity));

// An index of a trace, which tells what has happened before a certain event. A moment is given as a `count`: the number
// of events that have happened. Nothing here requires that the trace has events of a certain type.
import type { Trace } from "@/api/lab";
import type { EventType, LogEntry, TraceEvent } from "@/api/traceEvents";
import { TraceReplay, type ReplayedNode } from "@/features/lab/diagram/traceReplay";

export type PlacedEvent<Type extends EventType = EventType> = TraceEvent<Type> & { position: number };

export interface Message {
  // The event that sent the message. For a reply, `request` is the event that sent the request.
  event: PlacedEvent<"sent">;
  request: PlacedEvent<"sent"> | undefined;
  // The message's first arrival, or its loss.
  fate?: PlacedEvent<"arrived" | "lost">;
}

// An entry that a node has deleted, or has lost in a restart or with its data directory.
export interface Loss {
  node: string;
  entry: LogEntry;
  position: number;
}

export const entriesIn = ({ entries = [] }: TraceEvent<"log" | "recovered" | "sent">): LogEntry[] => entries;

export const isSame = (a: LogEntry, b: LogEntry): boolean => a[0] === b[0] && a[1] === b[1];

export class History {
  readonly replay: TraceReplay;
  readonly messages: Message[];
  readonly losses: Loss[];
  private readonly byType = new Map<EventType, PlacedEvent[]>();

  constructor(readonly trace: Trace) {
    this.replay = new TraceReplay(trace);
    const messages = new Map<number | undefined, Message>();
    trace.events.forEach((fields, position) => {
      const event = { ...fields, position };
      if (!this.byType.has(event.e)) this.byType.set(event.e, []);
      this.all(event.e).push(event);
      if (event.e === "sent") messages.set(event.n, { event, request: messages.get(event.answers)?.event });
      if (event.e !== "arrived" && event.e !== "lost") return;
      const message = messages.get(event.n);
      if (message) message.fate ??= event;
    });
    this.messages = [...messages.values()];
    const wipes = this.all("process").filter(({ what }) => what === "lost_directory");
    this.losses = [...this.all("cut"), ...this.all("recovered"), ...wipes].flatMap(({ node, position }) => {
      const [before, after] = [this.nodeAfter(node, position), this.nodeAfter(node, position + 1)];
      const isLost = (entry: LogEntry) => entry[0] > after.base && !after.log.some((kept) => isSame(kept, entry));
      return before.log.filter(isLost).map((entry) => ({ node, entry, position }));
    });
    this.losses.push(...this.all("base").flatMap((base) => this.replacedBySnapshot(base)));
  }

  // A snapshot from another node replaces the entries at whose indexes the cluster has applied different ones.
  private replacedBySnapshot({ node, position, index, term }: PlacedEvent<"base">): Loss[] {
    const { log } = this.nodeAfter(node, position);
    if (log.some((entry) => entry[0] === index && entry[1] === term)) return [];
    const isReplaced = (entry: LogEntry) => {
      const applied = this.last("apply", position, (event) => event.index === entry[0]);
      return applied !== undefined && applied.term !== entry[1];
    };
    return log.filter((entry) => entry[0] <= index && isReplaced(entry)).map((entry) => ({ node, entry, position }));
  }

  all<Type extends EventType>(type: Type): PlacedEvent<Type>[] {
    return (this.byType.get(type) ?? []) as PlacedEvent<Type>[];
  }

  last<Type extends EventType>(
    type: Type,
    count: number,
    test: (event: PlacedEvent<Type>) => boolean = () => true,
  ): PlacedEvent<Type> | undefined {
    return this.all(type).findLast((event) => event.position < count && test(event));
  }

  nodeAfter(id: string, count: number): ReplayedNode {
    return this.replay.after(count).find((node) => node.id === id)!;
  }
}

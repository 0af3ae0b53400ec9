import { memo, type ReactNode } from "react";
import { Panel } from "@/components/Panel";
import { MessageMark } from "@/features/lab/player/Messages";
import { TimerArc } from "@/features/lab/player/Network";
import { Entry } from "@/features/lab/sandbox/LogTable";

const TIMER = (
  <svg viewBox="-12 -12 24 24" className="size-6 text-follower">
    <TimerArc radius={9} width={3} share={0.7} />
  </svg>
);

const ITEMS: [symbol: ReactNode, meaning: string][] = [
  [TIMER, "Election timer. A message from the leader restarts it."],
  [<MessageMark tone="vote" text="vote?" />, "RequestVote. A PreVote only asks: “Would you vote for me?”"],
  [<MessageMark tone="append" text="x=1" />, "AppendEntries, with its entries"],
  [<MessageMark tone="heartbeat" text="♥" />, "Heartbeat: AppendEntries without entries"],
  [<MessageMark tone="yes" text="✓" />, "A reply to AppendEntries: ✓ accepts, and ✕ rejects"],
  [<MessageMark tone="other" text="?" />, "A check at startup, or an error such as “the node is down”"],
  [<MessageMark tone="append" text="x=1" lost />, "A lost message. A dotted red line is a cut link."],
  [<Entry term={1} text="x=1" committed />, "An entry from term 1. The node knows that it is committed."],
  [<Entry term={1} text="x=1" committed believed />, "Believed committed, although no majority has stored it."],
  [<Entry term={2} text="no-op" committed={false} />, "Not known to be committed. Each new leader adds a no-op."],
  ["●", "matchIndex: the leader knows that the node has stored the log up to here."],
  ["▲", "nextIndex: the entry that the leader sends next. It moves on before the reply arrives."],
];

export const Legend = memo(function Legend() {
  return (
    <Panel title="Legend">
      <ul className="grid gap-1 px-3 wide:grid-cols-2">
        {ITEMS.map(([symbol, meaning]) => (
          <li key={meaning} className="flex items-center gap-2">
            <span aria-hidden="true" className="flex w-11 shrink-0 justify-center">
              {symbol}
            </span>
            {meaning}
          </li>
        ))}
      </ul>
      <p className="p-3 text-muted">
        The timeline shows a coloured bar for each leader, a stroke for each of your actions, and a red dot for each
        violation. If you go back and act, your later actions are discarded. The space bar pauses, and the left and
        right arrow keys step through the events.
      </p>
    </Panel>
  );
});

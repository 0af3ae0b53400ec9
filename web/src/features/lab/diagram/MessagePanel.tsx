// Shows the message that the user selected in the diagram, or else the messages in flight at the selected time. A
// message's Drop button edits the experiment so that the network loses this message.
import type { Trace } from "@/api/lab";
import { Button } from "@/components/Button";
import { Panel } from "@/components/Panel";
import { inFlight, type DiagramData, type Message } from "@/features/lab/diagram/diagramData";

interface MessagePanelProps {
  run: { trace: Trace; diagram: DiagramData };
  cursor: number;
  chosen: number | undefined;
  onLose: ((message: Message) => void) | undefined;
}

const SHOWN = 6;
// Message fields that the heading already shows. They are omitted from the details below it.
const HEADER_FIELDS = new Set(["t", "s", "e", "n", "from", "to", "kind"]);

const fateOf = ({ lost, arrived, until }: Message): string =>
  lost ? `lost (${lost})` : arrived ? `arrived at ${until.toFixed(1)}` : "still in flight when the run ends";

export function MessagePanel({ run, cursor, chosen, onLose }: MessagePanelProps) {
  const { diagram, trace } = run;
  const picked = chosen === undefined ? undefined : diagram.messages.find(({ number }) => number === chosen);
  const flying = inFlight(diagram, cursor);
  const shown = picked ? [picked] : flying.slice(0, SHOWN);
  const fields = (message: Message) =>
    Object.entries(trace.events[message.event]!)
      .filter(([name]) => !HEADER_FIELDS.has(name))
      .map(([name, value]) => `${name} ${JSON.stringify(value)}`)
      .join(", ");
  return (
    <Panel title={picked ? `Message ${picked.number}` : "Messages in flight"}>
      <ul className="flex flex-col gap-1.5 px-3 pb-3">
        {shown.map((message) => (
          <li key={message.number} className="flex items-start gap-2 text-2xs">
            <span className="min-w-0 flex-1 font-mono break-words">
              <b>
                {message.number} {message.kind}
              </b>{" "}
              {diagram.nodes[message.from]} → {diagram.nodes[message.to]}, sent at {message.sent.toFixed(1)},{" "}
              {fateOf(message)}
              <span className="block text-muted">{fields(message)}</span>
            </span>
            {onLose && !message.lost && (
              <Button
                className="px-1.5 py-0.5 text-2xs"
                aria-label={`Drop message ${message.number}`}
                onClick={() => onLose(message)}
              >
                Drop
              </Button>
            )}
          </li>
        ))}
        {shown.length === 0 && <li className="text-muted">No messages at this time.</li>}
        {!picked && flying.length > SHOWN && <li className="text-muted">and {flying.length - SHOWN} more</li>}
      </ul>
    </Panel>
  );
}

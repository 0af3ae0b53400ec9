// Draws one log entry as a box. The colours are SVG attributes, so that an exported picture needs no style sheet.
import { BOX_HEIGHT, boxWidth, shortened, termWidth, type BoxLook } from "@/features/lab/story/layoutLogs";

const TERM_COLOURS = ["var(--muted)", "var(--follower)", "var(--leader)", "var(--delayed)"];
const MONOSPACE = 'ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace';

function coloursOf({ state, focus, term = 0 }: BoxLook) {
  if (state === "removed") return { border: "var(--down)", fill: "var(--down)", opacity: 0.12, ink: "var(--down)" };
  if (focus && state !== "unsynced") {
    return { border: "#8a4f00", fill: state === "committed" ? "#fcd34d" : "#fef3c7", opacity: 1, ink: "#1f1600" };
  }
  const colour = focus ? "var(--candidate)" : TERM_COLOURS[term % TERM_COLOURS.length]!;
  return { border: colour, fill: colour, opacity: state === "unsynced" ? 0 : 0.12, ink: "var(--ink)" };
}

export function EntryBox({ box, x, width }: { box: BoxLook; x: number; width: number }) {
  const { text, term, state, focus, believed } = box;
  const { border, fill, opacity, ink } = coloursOf(box);
  const textX = x + 5 + termWidth(term);
  return (
    <g data-entry={state} data-focus={focus || undefined} fontFamily={MONOSPACE} fill={ink}>
      {shortened(text) !== text && <title>{text}</title>}
      <rect
        x={x + 0.5}
        y={0.5}
        width={width - 1}
        height={BOX_HEIGHT - 1}
        rx={4}
        fill={fill}
        fillOpacity={opacity}
        stroke={believed ? "var(--down)" : border}
        strokeOpacity={focus || believed || state !== "committed" ? 1 : 0.55}
        strokeWidth={believed ? 2.5 : focus ? 1.5 : 1}
        strokeDasharray={state === "uncommitted" ? "4 2.5" : state === "unsynced" ? "1.5 2.5" : undefined}
      />
      <text x={x + 5} y={13.5} fontSize={10} opacity={0.75}>
        {term !== undefined && `t${term}`}
      </text>
      <text
        x={textX}
        y={14}
        fontSize={11}
        fontWeight={focus && state !== "removed" ? 700 : 400}
        opacity={text ? 1 : 0.6}
      >
        {shortened(text) || (boxWidth({ ...box, text: "empty" }) <= width && "empty")}
      </text>
      {state === "removed" && (
        <path d={`M${x + 3} ${BOX_HEIGHT / 2 + 0.5}h${width - 6}`} stroke={ink} strokeOpacity={0.6} />
      )}
    </g>
  );
}

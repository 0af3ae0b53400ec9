// Exports a story as one SVG picture in the light theme, for slides and papers.
import type { ReactElement } from "react";
import { flushSync } from "react-dom";
import { createRoot } from "react-dom/client";
import type { Story } from "@/api/story";
import { resolveColour } from "@/features/lab/resolveColour";
import { layoutLogs } from "@/features/lab/story/layoutLogs";
import { Logs } from "@/features/lab/story/Logs";
import { runNamesOf, sentencesOf, stepOf, type RunTitles } from "@/features/lab/story/rows";

const MARGIN = 24;
const COLUMN_WIDTH = 500;
const NUMBER_WIDTH = 28;
const PICTURE_WIDTH = COLUMN_WIDTH - NUMBER_WIDTH;

// A part of the picture. The origin of `element` is the part's top left corner.
interface Block {
  height: number;
  element: ReactElement;
}

// Breaks a text into lines, because SVG does not wrap text. Assumes a wide font, so that the lines fit in most fonts.
function paragraph(text: string, width: number, colour: string, size = 14, bold = false): Block {
  const length = Math.floor(width / (size * (bold ? 0.63 : 0.55)));
  const lines = text.match(new RegExp(`\\S(.{0,${length - 2}}\\S)?(?=\\s|$)|\\S{1,${length}}`, "g")) ?? [];
  const element = (
    <text fontSize={size} fontWeight={bold ? 700 : 400} fill={`var(--${colour})`}>
      {lines.map((line, index) => (
        <tspan key={index} x={0} y={size * (1 + 1.35 * index)}>{`${line} `}</tspan>
      ))}
    </text>
  );
  return { height: Math.ceil(lines.length * size * 1.35), element };
}

function stepBlock(story: Story, row: number, run: "on" | "off"): Block | undefined {
  const step = stepOf(story, row, run);
  if (!step) return undefined;
  const words = [row === story.first_difference && "First difference:", step.label, step.text].filter(Boolean);
  const text = paragraph(words.join(" "), PICTURE_WIDTH, step.bad ? "down" : "ink");
  const sentences = sentencesOf(story, run).filter((sentence) => sentence.row === row);
  const comment = paragraph(sentences.map(({ screen }) => screen.text).join(" "), PICTURE_WIDTH, "ink", 14, true);
  const logsEnd = text.height + 6 + layoutLogs(step, PICTURE_WIDTH).height;
  const element = (
    <>
      {paragraph(String(row + 1), COLUMN_WIDTH, "muted", 14, true).element}
      <g transform={`translate(${NUMBER_WIDTH} 0)`}>{text.element}</g>
      <g transform={`translate(${NUMBER_WIDTH} ${text.height + 6})`}>
        <Logs step={step} width={PICTURE_WIDTH} />
      </g>
      {comment.height > 0 && <g transform={`translate(${NUMBER_WIDTH} ${logsEnd})`}>{comment.element}</g>}
    </>
  );
  return { height: logsEnd + comment.height, element };
}

function StoryPicture({ story, title, titles }: { story: Story; title: string; titles: RunTitles }) {
  const runs = runNamesOf(story);
  const width = runs.length * (COLUMN_WIDTH + MARGIN) + MARGIN;
  const outcomes = runs.map((run) => story[run]!.outcome);
  const table = [
    [paragraph(title, width - 2 * MARGIN, "ink", 20, true)],
    runs.map((run) => paragraph(titles[run], COLUMN_WIDTH, "ink", 14, true)),
    ...story.rows.map((_, row) => runs.map((run) => stepBlock(story, row, run))),
    outcomes.map(({ text, bad }) => paragraph(text, COLUMN_WIDTH, bad ? "down" : "leader", 14, true)),
  ];
  const tops = [MARGIN];
  for (const blocks of table) tops.push(tops.at(-1)! + Math.max(...blocks.map((block) => block?.height ?? 0)) + 20);
  const height = tops.at(-1)!;
  return (
    <svg
      viewBox={`0 0 ${width} ${height}`}
      width={width}
      height={height}
      fontFamily="system-ui, Helvetica, Arial, sans-serif"
    >
      <title>{title}</title>
      <rect width={width} height={height} fill="var(--panel)" />
      {table.map((blocks, row) => (
        <g key={row} transform={`translate(${MARGIN} ${tops[row]})`}>
          {row > 1 && <path d={`M0 -10H${width - 2 * MARGIN}`} stroke="var(--line)" />}
          {blocks.map((block, column) => (
            <g key={column} transform={`translate(${column * (COLUMN_WIDTH + MARGIN)} 0)`}>
              {block?.element}
            </g>
          ))}
        </g>
      ))}
    </svg>
  );
}

export function exportSvg(story: Story, title: string, titles: RunTitles): Blob {
  const container = document.createElement("div");
  const root = createRoot(container);
  flushSync(() => root.render(<StoryPicture story={story} title={title} titles={titles} />));
  let svg = new XMLSerializer().serializeToString(container.firstChild!);
  root.unmount();
  for (const colour of new Set(svg.match(/var\(--\w+\)/g)))
    svg = svg.replaceAll(colour, resolveColour(colour, "light"));
  return new Blob([svg], { type: "image/svg+xml" });
}

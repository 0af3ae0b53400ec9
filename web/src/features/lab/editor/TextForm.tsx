// A form for the experiment's title, and for the explanation and the quiz question of the selected step.
import { useState, type FormEvent } from "react";
import type { LabDocument, Question } from "@/api/lab";
import type { Story } from "@/api/story";
import { Button } from "@/components/Button";
import type { Cursor } from "@/features/lab/cursor";
import { INPUT, Labelled } from "@/features/lab/editor/Labelled";
import { stepOf } from "@/features/lab/story/rows";

interface TextFormProps {
  document: LabDocument;
  story: Story;
  cursor: Cursor;
  onChange: (document: LabDocument) => void;
}

const AREA = `${INPUT} block h-auto py-1`;

// `choices` holds the possible answers to a quiz question, one per line. The correct answer begins with "*".
function parseQuestion(text: string, choices: string): Question {
  const lines = choices
    .split("\n")
    .map((line) => line.trim())
    .filter(Boolean);
  const answer = Math.max(
    lines.findIndex((line) => line.startsWith("*")),
    0,
  );
  return { text, choices: lines.map((line) => line.replace(/^\*\s*/, "")), answer };
}

function QuestionFields({ question, step }: { question: Question | undefined; step: number }) {
  const [text, setText] = useState(question?.text ?? "");
  const lines = question?.choices.map((choice, index) => (index === question.answer ? `* ${choice}` : choice));
  return (
    <>
      <Labelled label={`Question about step ${step}`}>
        <input
          name="question"
          autoComplete="off"
          className={INPUT}
          value={text}
          onChange={(event) => setText(event.target.value)}
        />
      </Labelled>
      {text && (
        <Labelled label="Choices, one per line, with * before the right one">
          <textarea name="choices" required rows={3} defaultValue={lines?.join("\n")} className={AREA} />
        </Labelled>
      )}
    </>
  );
}

export function TextForm({ document, story, cursor: { row = -1, run }, onChange }: TextFormProps) {
  const step = stepOf(story, row, run);
  const index = story.screens.findIndex((screen) => screen.row === row && screen.run === run);
  const screens = document.screens ?? [];
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const fields = Object.fromEntries(new FormData(event.currentTarget)) as Record<string, string>;
    const { title = "", text = "", question, choices = "" } = fields;
    if (!step) return onChange({ ...document, title });
    const { question: _, ...screen } = screens[index] ?? { run, step: step.key };
    const changed =
      text || question ? [{ ...screen, text, ...(question && { question: parseQuestion(question, choices) }) }] : [];
    const later = story.screens.findIndex((other) => other.run === run && (other.row ?? -1) > row);
    const position = index >= 0 ? index : later >= 0 ? later : screens.length;
    const rest = screens.slice(index >= 0 ? position + 1 : position);
    onChange({ ...document, title, screens: [...screens.slice(0, position), ...changed, ...rest] });
  };
  return (
    <form aria-label="Title and text" onSubmit={submit} className="grid gap-2">
      <Labelled key={document.title} label="Title">
        <input name="title" defaultValue={document.title} autoComplete="off" className={INPUT} />
      </Labelled>
      {step && (
        <div key={JSON.stringify([row, run, screens[index]])} className="contents">
          <Labelled label={`Sentence about step ${row + 1}`}>
            <textarea name="text" rows={3} defaultValue={screens[index]?.text} className={AREA} />
          </Labelled>
          <QuestionFields question={screens[index]?.question} step={row + 1} />
        </div>
      )}
      <p className="text-xs text-muted">Select a step in the story to write about it.</p>
      <Button type="submit" className="justify-self-end">
        Apply
      </Button>
    </form>
  );
}

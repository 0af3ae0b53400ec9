// A form for the title of a document, and for the sentence and the question that belong to the selected step.
import type { FormEvent } from "react";
import type { LabDocument } from "@/api/lab";
import type { Story } from "@/api/story";
import { Button } from "@/components/Button";
import type { Cursor } from "@/features/lab/cursor";
import { INPUT, Labelled } from "@/features/lab/editor/Labelled";
import { questionOf, stepOf } from "@/features/lab/story/rows";

interface TextFormProps {
  document: LabDocument;
  story: Story;
  cursor: Cursor;
  onChange: (document: LabDocument) => void;
}

export function TextForm({ document, story, cursor: { row = -1, run }, onChange }: TextFormProps) {
  const step = stepOf(story, row, run);
  const index = story.screens.findIndex((screen) => screen.row === row && screen.run === run);
  const screens = document.screens ?? [];
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const {
      title = "",
      text = "",
      question,
    } = Object.fromEntries(new FormData(event.currentTarget)) as Record<string, string>;
    if (!step) return onChange({ ...document, title });
    const { question: _, ...screen } = screens[index] ?? { run, step: step.key };
    const changed = text || question ? [{ ...screen, text, ...(question && { question }) }] : [];
    const later = story.screens.findIndex((other) => other.run === run && (other.row ?? -1) > row);
    const position = index >= 0 ? index : later >= 0 ? later : screens.length;
    onChange({ ...document, title, screens: screens.toSpliced(position, index >= 0 ? 1 : 0, ...changed) });
  };
  const area = (name: string, label: string, text: string | undefined) => (
    <Labelled key={`${name} ${row} ${text}`} label={label}>
      <textarea name={name} rows={3} defaultValue={text} className={`${INPUT} block h-auto py-1`} />
    </Labelled>
  );
  return (
    <form aria-label="Title and text" onSubmit={submit} className="grid gap-2">
      <Labelled key={document.title} label="Title">
        <input name="title" defaultValue={document.title} autoComplete="off" className={INPUT} />
      </Labelled>
      {step && area("text", `Sentence about step ${row + 1}`, screens[index]?.text)}
      {step && area("question", `Question about step ${row + 1}`, questionOf(story, index))}
      <p className="text-xs text-muted">Select a step in the story to write about it.</p>
      <Button type="submit" className="justify-self-end">
        Apply
      </Button>
    </form>
  );
}

// A form for the experiment's title, and for the explanation and the quiz question of the selected step.
import type { LabDocument, Question, RunName, Screen } from "@/api/lab";
import type { Story } from "@/api/story";
import type { Cursor } from "@/features/lab/cursor";
import { EditForm, type FormProps } from "@/features/lab/editor/EditForm";
import { INPUT, Labelled } from "@/features/lab/editor/Labelled";
import { checked } from "@/features/lab/editor/refusal";
import { stepOf, stepsOf } from "@/features/lab/story/rows";

interface StepFields {
  run: RunName;
  // The key of the step.
  step: string;
  text: string;
  question: string;
  // The possible answers, one per line. The right one begins with "*".
  choices: string;
}

// The user's changes. Apply takes the fields of all steps, also of those that are no longer selected.
export interface TextChanges {
  title?: string;
  steps?: Record<string, StepFields>;
}

const AREA = `${INPUT} block h-auto py-1`;

// Each choice keeps its feedback from `old`, which the form does not show.
function parseQuestion({ question: text, choices: list }: StepFields, old: Question | undefined): Question {
  const lines = list.match(/\S(.*\S)?/g) ?? [];
  const isRight = (line: string) => line.startsWith("*");
  if (lines.filter(isRight).length !== 1) throw new Error(`“${text}” needs exactly one choice with a * before it.`);
  const choices = lines.map((line) => line.replace(/^\*\s*/, ""));
  if (choices.length < 2 || choices.includes("")) throw new Error(`“${text}” needs two or more choices with a text.`);
  const feedback = choices.map((choice, position) => {
    const isReworded = !old?.choices.includes(choice) && !choices.includes(old?.choices[position] ?? "");
    return old?.feedback?.[isReworded ? position : old.choices.indexOf(choice)] ?? "";
  });
  return { text, choices, answer: lines.findIndex(isRight), ...(old?.feedback && { feedback }) };
}

// Returns the row of the step that a sentence is about. `story` may be older than the sentence.
function rowOf(story: Story, screen: Pick<Screen, "run" | "step">): number | undefined {
  const known = story.document.screens?.findIndex(({ run, step }) => run === screen.run && step === screen.step) ?? -1;
  return story.screens[known]?.row ?? stepsOf(story, screen.run).find(({ step }) => step.key === screen.step)?.row;
}

// Returns the index of the first sentence in `screens` about a row for which `matches` holds, or -1.
const findScreen = (story: Story, screens: Screen[], run: RunName, matches: (row: number) => boolean) =>
  screens.findIndex((screen) => screen.run === run && matches(rowOf(story, screen) ?? NaN));

function withTexts(document: LabDocument, story: Story, { steps = {}, ...title }: TextChanges): LabDocument {
  const screens = [...(document.screens ?? [])];
  for (const fields of Object.values(steps)) {
    const { run, step, text } = fields;
    const row = rowOf(story, fields) ?? Infinity;
    const index = findScreen(story, screens, run, (other) => other === row);
    const later = findScreen(story, screens, run, (other) => other > row);
    const { question: old, ...screen }: Screen = screens[index] ?? { run, step, text };
    const question = fields.question && parseQuestion(fields, old);
    const changed = text || question ? [{ ...screen, text, ...(question && { question }) }] : [];
    screens.splice(index >= 0 ? index : later >= 0 ? later : screens.length, index >= 0 ? 1 : 0, ...changed);
  }
  return { ...document, ...title, ...(screens.length > 0 || document.screens ? { screens } : {}) };
}

function fieldsOf(run: RunName, step: string, screen: Screen | undefined): StepFields {
  const question = screen?.question;
  const lines = question?.choices.map((choice, index) => (index === question.answer ? `* ${choice}` : choice));
  return { run, step, text: screen?.text ?? "", question: question?.text ?? "", choices: lines?.join("\n") ?? "" };
}

export function TextForm({ story, cursor, ...props }: FormProps<TextChanges> & { story: Story; cursor: Cursor }) {
  const { document, draft } = props;
  const { row = -1, run } = cursor;
  const step = stepOf(story, row, run)?.key;
  const screens = document.screens ?? [];
  const id = `${run} ${step}`;
  const screen = screens[findScreen(story, screens, run, (other) => other === row)];
  const fields = draft.values.steps?.[id] ?? fieldsOf(run, step ?? "", screen);
  const bind = (name: "text" | "question" | "choices") => ({
    value: fields[name],
    onChange: ({ target }: { target: { value: string } }) =>
      draft.set({ ...draft.values, steps: { ...draft.values.steps, [id]: { ...fields, [name]: target.value } } }),
  });
  return (
    <EditForm
      name="Title and text"
      check={async (options) => checked(withTexts(document, story, draft.values), options)}
      {...props}
    >
      <Labelled label="Title" wide>
        <input
          autoComplete="off"
          className={INPUT}
          value={draft.values.title ?? document.title ?? ""}
          onChange={(event) => draft.set({ ...draft.values, title: event.target.value })}
        />
      </Labelled>
      {step && (
        <>
          <Labelled label={`Sentence about step ${row + 1}`} wide>
            <textarea rows={3} className={AREA} {...bind("text")} />
          </Labelled>
          <Labelled label={`Question about step ${row + 1}`} wide>
            <input autoComplete="off" className={INPUT} {...bind("question")} />
          </Labelled>
          {fields.question && (
            <Labelled label="Choices, one per line, with * before the right one" wide>
              <textarea required rows={3} className={AREA} {...bind("choices")} />
            </Labelled>
          )}
        </>
      )}
      <p className="col-span-full text-xs text-muted">Select a step in the story to write about it.</p>
    </EditForm>
  );
}

// Shows a sentence that explains one step of a simulation, and its quiz question if it has one.
import { useState, type ReactNode } from "react";
import type { Question, Screen } from "@/api/lab";
import { Button } from "@/components/Button";

function Choices({ text, choices, answer }: Question) {
  const [chosen, setChosen] = useState<number>();
  return (
    <div role="group" aria-label={text} className="mt-1 flex flex-wrap items-center gap-x-2 gap-y-1">
      <b className="font-semibold">{text}</b>
      {choices.map((choice, index) => (
        <Button
          key={index}
          className="max-w-full py-0.5! whitespace-normal!"
          variant={index === chosen ? "primary" : "plain"}
          aria-pressed={index === chosen}
          onClick={() => setChosen(index)}
        >
          {choice}
        </Button>
      ))}
      <span role="status" className={chosen === answer ? "text-leader" : "text-down"}>
        {chosen !== undefined && (chosen === answer ? "Right." : "Not quite.")}
      </span>
    </div>
  );
}

// `children` stand at the end of the sentence, before the question.
export function Sentence({ screen: { text, question }, children }: { screen: Screen; children?: ReactNode }) {
  return (
    <div>
      {text} {children}
      {question && <Choices key={question.text} {...question} />}
    </div>
  );
}

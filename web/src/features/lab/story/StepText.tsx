import type { Step } from "@/api/story";

// Matches the words to emphasize in the text of a step: a write such as "k=v", and the response "OK" to a client.
const KEY_WORDS = /([\w.-]+=[\w.-]*\w|\bOK\b)/;

export function StepText({ step }: { step: Step }) {
  return (
    <span className="wrap-anywhere">
      {step.label && <b>{step.label} </b>}
      {step.text.split(KEY_WORDS).map((part, index) =>
        index % 2 === 0 ? (
          part
        ) : (
          <b key={index} className="inline-block font-semibold">
            {part}
          </b>
        ),
      )}
    </span>
  );
}

import type { Run } from "@/api/story";
import { classNames } from "@/components/classNames";

// The sentence that says how a run has ended.
export function Outcome({ outcome: { text, bad } }: Pick<Run, "outcome">) {
  return (
    <p className={classNames("flex gap-[0.5em] font-semibold", bad ? "text-down" : "text-leader")}>
      <span aria-hidden="true">{bad ? "✖" : "✔"}</span>
      <span className="min-w-0 wrap-anywhere">{text}</span>
    </p>
  );
}

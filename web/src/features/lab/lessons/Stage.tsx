// The layout that the screens and exercises of a lesson share, and the controls that they use.
import { useLayoutEffect, useRef, type AnchorHTMLAttributes, type ReactNode } from "react";
import { Button } from "@/components/Button";
import { classNames } from "@/components/classNames";
import { Problem } from "@/features/lab/tasks/TaskStatus";
import type { Task } from "@/features/lab/tasks/useTask";

interface StageProps {
  picture: ReactNode;
  // The text scrolls to its top when this value changes.
  subject: unknown;
  // A form needs more room than a phone has below the picture, so there the picture scrolls with the text.
  hasForm?: boolean;
  children: ReactNode;
}

// Divides the window between the picture and the text. The picture shrinks to fit its part, and only the text scrolls.
export function Stage({ picture, subject, hasForm, children }: StageProps) {
  const text = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => void (text.current!.scrollTop = 0), [subject]);
  return (
    <div
      data-stage
      className={classNames("mx-auto flex h-full max-w-[84rem] stacked:flex-col low:block", hasForm && "stacked:block")}
    >
      <div
        className={classNames(
          "flex w-[60%] shrink-0 flex-col px-2 py-1 wide:px-8 wide:py-3 tall:wide:pt-10 stacked:w-full",
          "flat:absolute flat:inset-y-0 flat:left-0 low:static low:w-full low:px-3 low:py-0",
          hasForm ? "stacked:max-h-[90%]" : "stacked:max-h-[72%]",
        )}
      >
        {picture}
      </div>
      <div
        ref={text}
        tabIndex={0}
        role="group"
        aria-label="Text"
        className="relative flex min-w-0 flex-1 flex-col gap-4 overflow-y-auto px-4 py-2 text-[0.9375rem] leading-snug -outline-offset-2 wide:pr-8 wide:text-lg wide:leading-relaxed tall:wide:pt-14 stacked:border-t stacked:border-line low:px-3 low:text-sm"
      >
        {children}
      </div>
    </div>
  );
}

// Stands in for a picture until its run is ready. The runs of lessons are short, so there is no button to stop one.
export function NoPicture({ task: { state }, onRetry }: { task: Task; onRetry: () => void }) {
  if (state.status !== "failed") return <p className="appears-late m-auto p-8 text-base text-muted">Simulating…</p>;
  return (
    <div className="m-auto flex flex-col items-center gap-3 p-4">
      <Problem>{state.error}</Problem>
      <Button onClick={onRetry}>Try again</Button>
    </div>
  );
}

export const DIMMED = "aria-disabled:cursor-default! aria-disabled:opacity-40";
const BIG =
  "inline-flex items-center justify-center gap-2 rounded-xl border-2 px-5 py-2 text-base font-semibold low:shrink-0 low:px-2.5 low:py-1 low:text-sm";
export const PRIMARY = `${BIG} border-accent bg-accent text-panel hover:opacity-90 ${DIMMED}`;
export const SECONDARY = `${BIG} border-line hover:border-muted ${DIMMED}`;

export const TextLink = ({ className, ...rest }: AnchorHTMLAttributes<HTMLAnchorElement>) => (
  <a className={classNames("text-accent underline", className)} {...rest} />
);

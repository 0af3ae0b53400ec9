// A small button within a text that leads to a step of the story.
export function StepLink({ row, onClick }: { row: number; onClick: () => void }) {
  return (
    <button
      type="button"
      onClick={onClick}
      className="rounded-full bg-accent/10 px-2 py-0.5 text-xs font-medium whitespace-nowrap text-accent hover:underline"
    >
      step {row + 1}
    </button>
  );
}

import { fireEvent, render, screen } from "@testing-library/react";
import { expect, it } from "vitest";
import type { Experiment } from "@/api/lab";
import { ClusterForm } from "@/features/lab/editor/ClusterForm";
import { labDocument } from "@/test/labStory";

function acceptsDuration(experiment: Experiment, ms: number) {
  const { unmount } = render(<ClusterForm experiment={experiment} onChange={() => {}} />);
  const input = screen.getByLabelText<HTMLInputElement>("Duration (ms)");
  fireEvent.change(input, { target: { value: ms } });
  const valid = input.checkValidity();
  unmount();
  return valid;
}

it("limits a scripted experiment to a minute", () => {
  expect(acceptsDuration(labDocument.experiment, 60_000)).toBe(true);
  expect(acceptsDuration(labDocument.experiment, 60_001)).toBe(false);
});

it("lets the experiment of a seed last an hour, and end within a millisecond", () => {
  const seed = { ...labDocument.experiment, swarm: 48 };
  expect(acceptsDuration(seed, 180_000.25)).toBe(true);
  expect(acceptsDuration(seed, 3_600_000)).toBe(true);
  expect(acceptsDuration(seed, 3_600_001)).toBe(false);
});

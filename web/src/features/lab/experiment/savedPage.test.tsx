// Tests how a saved page presents the experiment that it contains.
import { render, screen } from "@testing-library/react";
import { expect, it, vi } from "vitest";
import type { LabDocument } from "@/api/lab";
import { LabPage } from "@/features/lab/experiment/LabPage";
import { incident, labDocument, protections, story } from "@/test/labStory";

const saved = vi.hoisted(() => ({ document: undefined as LabDocument | undefined }));

vi.mock("@/api/engine", () => ({
  host: "file",
  get savedDocument() {
    return saved.document;
  },
  savedReport: undefined,
  getIncidents: async () => [incident],
  getProtections: async () => protections,
  runDocument: async () => story,
}));

it.each([
  [false, structuredClone(labDocument)],
  [true, { ...labDocument, experiment: { ...labDocument.experiment, actions: [] } }],
])("an incident is marked as changed only if it is: %s", { timeout: 60_000 }, async (changed, document) => {
  saved.document = document;
  render(<LabPage />);
  await screen.findByLabelText("Verdicts", {}, { timeout: 30_000 });
  expect(screen.getByText(/^What really happened/).textContent.includes("changed")).toBe(changed);
  for (const text of ["Where the run breaks Raftly’s specification:", incident.differs])
    expect(screen.queryByText(text) === null).toBe(changed);
});

// Tests the page for a failing seed of a user's application. That page has a stored story and no engine.
import { render, screen, within } from "@testing-library/react";
import { expect, it, vi } from "vitest";
import * as engine from "@/api/engine";
import { LabPage } from "@/features/lab/experiment/LabPage";

vi.mock("@/api/engine", async () => {
  const { labDocument, story } = await import("@/test/labStory");
  return {
    host: "file",
    savedDocument: labDocument,
    savedReport: {
      replay: "./bank-sim --seed 2",
      states: {
        columns: ["expected", "on n1"],
        rows: [
          { name: "bob", values: ["123", "123"] },
          { name: "carol", values: ["137", "96"] },
        ],
      },
      advice: ["Look at the exporter."],
    },
    getIncidents: vi.fn(),
    runDocument: async () => story,
  };
});

it("a report marks the values that differ, and offers nothing that needs the engine", { timeout: 60_000 }, async () => {
  render(<LabPage />);
  const diagnosis = within(await screen.findByRole("region", { name: "Where to look" }, { timeout: 30_000 }));
  expect(diagnosis.getByLabelText("differs").closest("tr")).toHaveTextContent("carol13796");
  expect(diagnosis.getByText("Look at the exporter.")).toBeInTheDocument();
  expect(screen.getByText("./bank-sim").closest("code")?.textContent).toBe("./bank-sim --seed 2");
  for (const text of ["Experiment", "Protections", "Save the page", "Copy the link"]) {
    expect(screen.queryByText(text)).toBeNull();
  }
  expect(engine.getIncidents).not.toHaveBeenCalled();
});

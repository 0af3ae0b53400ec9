// Tests the editor on the lab's page, with an engine that answers with a fixed story.
import { configure, fireEvent, render, screen, waitFor, within } from "@testing-library/react";
import { beforeEach, describe, expect, it, vi } from "vitest";
import * as engine from "@/api/engine";
import type { Action, LabDocument } from "@/api/lab";
import { LabPage } from "@/features/lab/experiment/LabPage";
import { documentWithQuestion, incident, labDocument, protections, story } from "@/test/labStory";

vi.mock("@/api/engine", () => ({
  host: "server",
  savedDocument: undefined,
  savedReport: undefined,
  getIncidents: async () => [incident],
  getProtections: async () => protections,
  parseDocument: vi.fn(),
  runDocument: vi.fn(),
  shrinkExperiment: vi.fn(),
}));
// jsdom cannot compress streams.
vi.mock("@/features/lab/address/link", () => ({
  compress: async (text: string) => text,
  decompress: async (text: string) => text,
}));

// Only a test that is stuck reaches these limits, even on an overloaded machine.
configure({ asyncUtilTimeout: 30_000 });
vi.setConfig({ testTimeout: 60_000 });

const { parseDocument, runDocument, shrinkExperiment } = vi.mocked(engine);
const JSON_LABEL = "The experiment as JSON";
const CHOICES = /^Choices/;

beforeEach(() => {
  parseDocument.mockReset().mockImplementation(async (text) => JSON.parse(text));
  runDocument.mockReset().mockImplementation(async (document) => ({
    ...story,
    document,
    screens: document.screens ? story.screens : [],
  }));
  Element.prototype.scrollIntoView = () => undefined;
});

// Queries by role are slow in jsdom, so these helpers find the controls by their texts.
const sidebar = () => within(screen.getByLabelText("Sidebar", { selector: "aside" }));
const form = (name: string) => within(sidebar().getByLabelText(name, { selector: "form" }));
const field = (label: string | RegExp) => sidebar().getByLabelText<HTMLInputElement>(label);
const type = (label: string | RegExp, value: string) => fireEvent.change(field(label), { target: { value } });
const click = (text: string, scope = sidebar()) => fireEvent.click(scope.getByText(text, { selector: "button" }));
const editAction = (index: number) =>
  fireEvent.click(sidebar().getAllByLabelText(/^Remove: /)[index]!.previousElementSibling!);
const selectStep = (number: number) => fireEvent.click(screen.getAllByLabelText(`Step ${number}`)[0]!);
const asksBeforeLeaving = () => !dispatchEvent(new Event("beforeunload", { cancelable: true }));
const withActions = (...actions: Action[]) => ({ ...labDocument, experiment: { ...labDocument.experiment, actions } });

async function open(document = labDocument) {
  history.replaceState(null, "", `/lab/lost#${new URLSearchParams({ step: "2", doc: JSON.stringify(document) })}`);
  render(<LabPage />);
  await waitFor(() => expect(window.document.querySelector("[data-story], [role=alert]")).not.toBeNull());
  click("Experiment");
}

// Returns the document that the page simulates after `edit`.
async function simulatedAfter(edit: () => void): Promise<LabDocument> {
  runDocument.mockClear();
  edit();
  await waitFor(() => expect(runDocument).toHaveBeenCalled());
  return runDocument.mock.lastCall![0];
}

describe("what the user has typed", () => {
  it("survives another tab, another edit and another incident, until it is discarded", async () => {
    await open();
    expect(asksBeforeLeaving()).toBe(false);
    editAction(1);
    const typed = { [JSON_LABEL]: "{", Seed: "77", Title: "Mine", "Sentence about step 2": "Look.", Value: "w" };
    for (const [label, value] of Object.entries(typed)) type(label, value);
    await simulatedAfter(() => fireEvent.click(field(/^Remove: Isolate/)));
    click("Incidents");
    await simulatedAfter(() => click("New experiment"));
    await waitFor(() => expect(location.pathname).toBe("/lab/free"));
    history.back();
    await screen.findByText("Show the original");
    await screen.findByLabelText("Summary");
    click("Experiment");
    for (const [label, value] of Object.entries(typed)) expect(field(label).value).toBe(value);
    expect(field(JSON_LABEL)).toBeVisible();
    expect(asksBeforeLeaving()).toBe(true);
    for (const button of sidebar().getAllByText(/^(Discard|Cancel)$/)) fireEvent.click(button);
    expect(field("Title").value).toBe(labDocument.title);
    expect(asksBeforeLeaving()).toBe(false);
  });

  it("is applied although the second click of a double click lands on Stop", async () => {
    await open();
    type("Seed", "77");
    const { experiment } = await simulatedAfter(() => {
      click("Apply", form("Cluster"));
      fireEvent.click(form("Cluster").getByText("Stop"), { detail: 2 });
    });
    expect(experiment.seed).toBe(77);
  });

  it("about several steps is applied together", async () => {
    await open();
    type("Sentence about step 2", "Second.");
    selectStep(1);
    type("Sentence about step 1", "First.");
    selectStep(2);
    expect(field("Sentence about step 2").value).toBe("Second.");
    const { screens } = await simulatedAfter(() => click("Apply", form("Title and text")));
    expect(screens!.map(({ text }) => text)).toEqual(["First.", "Second.", "The network is repaired."]);
    expect(asksBeforeLeaving()).toBe(false);
  });

  it("survives Shrink", async () => {
    await open(documentWithQuestion);
    const { experiment } = documentWithQuestion;
    const shrunk = { ...experiment, off: ["quorum_commit"], actions: structuredClone(experiment.actions.slice(1)) };
    shrinkExperiment.mockResolvedValue({ experiment: shrunk, report: [] });
    const [write, repair] = documentWithQuestion.screens!;
    expect(await simulatedAfter(() => click("Shrink"))).toMatchObject({
      focus: 1,
      compare: ["quorum_commit"],
      screens: [write, { ...repair, step: "action:1" }],
      experiment: { ...shrunk, off: [] },
    });
  });
});

describe("a question", () => {
  it.each(["OK\nNothing", "* OK\n* Nothing", "* OK", "*\nNothing"])("with the choices %j is refused", async (text) => {
    await open(documentWithQuestion);
    type(CHOICES, text);
    click("Apply", form("Title and text"));
    expect(await form("Title and text").findByText(/^Not applied: “What does n1 say\?” needs/)).toBeInTheDocument();
    expect(field(CHOICES).value).toBe(text);
  });

  it.each([
    ["Nothing\n* OK\nNo", ["It should.", "Too early.", ""]],
    ["* Yes\nNothing", ["Too early.", "It should."]],
  ])("keeps the feedback on its choices when they become %j", async (text, feedback) => {
    await open(documentWithQuestion);
    type(CHOICES, text);
    const { screens } = await simulatedAfter(() => click("Apply", form("Title and text")));
    expect(screens![0]!.question!.feedback).toEqual(feedback);
  });
});

describe("a refusal of the engine", () => {
  it("appears in the form, names the form's field, and ends when the input changes", async () => {
    await open();
    parseDocument.mockRejectedValue(new Error('field "experiment.spares" must be from 0 to 5 (line 1, column 1469)'));
    type("Spare nodes", "6");
    click("Apply", form("Cluster"));
    await form("Cluster").findByText("Not applied: “Spare nodes” must be from 0 to 5.");
    expect(runDocument.mock.lastCall![0].experiment).not.toHaveProperty("spares");
    type("Spare nodes", "5");
    expect(screen.queryByText(/must be from/)).toBeNull();
  });

  it("of JSON ends when the text changes", async () => {
    await open();
    parseDocument.mockRejectedValue(new Error("invalid JSON (line 1, column 2)"));
    type(JSON_LABEL, "{");
    click("Run this JSON");
    await screen.findByText(/invalid JSON \(line 1, column 2\)/);
    type(JSON_LABEL, "{}");
    expect(screen.queryByText(/invalid JSON/)).toBeNull();
  });

  it("of a link names the action, also in the pane that a phone shows", async () => {
    runDocument.mockRejectedValue(new Error('field "experiment.actions[0].nodes" is wrong (line 1, column 99)'));
    await open(withActions({ at_ms: 5, do: "partition", nodes: [] }));
    click("Experiment", within(screen.getByLabelText("Parts of the lab")));
    await sidebar().findByText(
      "The experiment cannot run: “One side” of the action “Split the network” at 5 ms is wrong.",
    );
  });
});

describe("the form for an action", () => {
  it.each(["heal", "start"])("lets %s apply to all nodes at first", async (kind) => {
    await open(withActions());
    click("Add an action");
    type("What happens", kind);
    type("Time (ms)", "7");
    expect((await simulatedAfter(() => click("Add"))).experiment.actions).toEqual([{ at_ms: 7, do: kind }]);
  });

  it("gives a node to an action that needs one, after the user has chosen all nodes for another kind", async () => {
    await open(withActions({ at_ms: 5, do: "heal", node: "n1" }));
    editAction(0);
    type("Node", "");
    type("What happens", "crash");
    const { experiment } = await simulatedAfter(() => click("Apply", form("Action")));
    expect(experiment.actions).toEqual([{ at_ms: 5, do: "crash", node: "leader" }]);
  });

  it.each<Action>([
    { at_ms: 5.5, do: "put", node: "F1", key: "a", value: "b", timeout_ms: 200, retries: 3 },
    { at_ms: 5, do: "member", node: "L", learn: ["n1", "n2"], promote: true, leave: ["F1"] },
    { at_ms: 5, do: "full_disk", node: "n1", full: false },
    { at_ms: 5, do: "loss", from: "n1", to: "n2", percent: 0 },
    { at_ms: 0, do: "heal" },
  ])("$do keeps every field that the user does not change", async (action) => {
    await open(withActions(action));
    editAction(0);
    type("Time (ms)", "7");
    const { experiment } = await simulatedAfter(() => click("Apply", form("Action")));
    expect(experiment.actions).toEqual([{ ...action, at_ms: 7 }]);
  });
});

it.each<[object, number, number]>([
  [{}, 60_000, 60_001],
  [{ swarm: 48 }, 180_000.25, 3_600_001],
  [{ swarm: 48 }, 3_600_000, 3_600_001],
])("an experiment with the settings %j may last %d ms, but not %d ms", async (settings, ...durations) => {
  await open({ ...labDocument, experiment: { ...labDocument.experiment, ...settings } });
  const isValid = (ms: number) => {
    type("Duration (ms)", String(ms));
    return field("Duration (ms)").checkValidity();
  };
  expect(durations.map(isValid)).toEqual([true, false]);
});

describe("a double click", () => {
  it("on ✕ removes one action", async () => {
    await open();
    for (const detail of [1, 2]) fireEvent.click(sidebar().getAllByLabelText(/^Remove: /)[0]!, { detail });
    expect(sidebar().getAllByLabelText(/^Remove: /)).toHaveLength(2);
  });

  it("on Undo goes back no further than the edits", async () => {
    await open();
    await simulatedAfter(() => fireEvent.click(field(/^Remove: Isolate/)));
    const moves = [vi.spyOn(history, "back"), vi.spyOn(history, "go")];
    click("Undo");
    click("Undo");
    await sidebar().findByLabelText(/^Remove: Isolate/);
    expect(moves.flatMap(({ mock }) => mock.calls)).toHaveLength(1);
  });
});

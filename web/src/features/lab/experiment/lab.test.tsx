// Tests the lab's page with an engine that answers with a fixed story.
import { act, configure, fireEvent, render, screen, waitFor, within } from "@testing-library/react";
import { beforeEach, expect, it, vi } from "vitest";
import * as engine from "@/api/engine";
import { LabPage } from "@/features/lab/experiment/LabPage";
import { withTimers } from "@/features/lab/player/details";
import { documentWithQuestion, incident, labDocument, protections, story } from "@/test/labStory";

vi.mock("@/api/engine", () => ({
  host: "server",
  savedDocument: undefined,
  savedReport: undefined,
  getIncidents: vi.fn(),
  getProtections: vi.fn(),
  runDocument: vi.fn(),
}));
// jsdom cannot draw on a canvas.
vi.mock("@/features/lab/diagram/Diagrams", () => ({
  Diagrams: ({ cursor }: { cursor: { run: string; t: number } }) => `diagram of the run ${cursor.run} at ${cursor.t}`,
}));
// jsdom cannot compress streams.
vi.mock("@/features/lab/address/link", () => ({
  compress: async (text: string) => text,
  decompress: async (text: string) => text,
}));

// Only a test that is stuck reaches these limits, even on an overloaded machine.
configure({ asyncUtilTimeout: 30_000 });
vi.setConfig({ testTimeout: 60_000 });

const runDocument = vi.mocked(engine.runDocument);

beforeEach(() => {
  vi.mocked(engine.getIncidents).mockResolvedValue([incident]);
  vi.mocked(engine.getProtections).mockResolvedValue(protections);
  runDocument.mockReset().mockResolvedValue(story);
  Element.prototype.scrollIntoView = () => undefined;
});

function open(address: string) {
  history.replaceState(null, "", address);
  render(<LabPage />);
}
const click = (name: string | RegExp, role = "button") => fireEvent.click(screen.getByRole(role, { name }));
const region = async (name: string | RegExp) => within(await screen.findByRole("region", { name }));

it("a screen reader gets the shared steps, then each run with its logs and its outcome", async () => {
  open("/lab/lost");
  expect((await region("Both runs")).getByRole("listitem")).toHaveTextContent("n1 is elected.");
  const without = await region(/^Without the protection/);
  const [confirmation, deletion] = without.getAllByRole("listitem");
  expect(confirmation).toHaveTextContent("First differencen1 answers OK.");
  expect(within(confirmation!).getByRole("img")).toHaveAccessibleName(
    /^n1 \(leader, cut off\) has .*k=v of term 1\. n2 has/,
  );
  expect(within(deletion!).getByRole("img")).toHaveAccessibleName(/It no longer has k=v/);
  expect(without.getByText("The confirmed write is gone.")).toBeInTheDocument();
  expect((await region("With the protection")).getAllByRole("img")[0]).toHaveAccessibleName(
    /k=v of term 1 \(not committed\)/,
  );
});

it("a sentence leads to its step, and a sentence without a step says that it does not happen", async () => {
  open("/lab/lost");
  const summary = await region("Summary");
  expect(summary.getByText("The network is repaired.").parentElement).toHaveTextContent("does not happen");
  fireEvent.click(summary.getByRole("button", { name: "step 2" }));
  await waitFor(() => expect(document.activeElement).toHaveAccessibleName("Step 2"));
  await waitFor(() => expect(location.hash).toBe("#step=2"));
});

it("a verdict leads to the rows of its evidence, and an unchecked number is not shown as zero", async () => {
  open("/lab/lost");
  const verdicts = await region("Verdicts");
  expect(verdicts.getAllByRole("button", { name: /^step/ }).map((link) => link.textContent)).toEqual([
    "step 2",
    "step 4",
  ]);
  expect(verdicts.getAllByText("Acknowledged writes lost")[0]!.parentElement).toHaveTextContent("unknown");
});

it("the page says that it simulates, what is off in both runs, and what its words and marks mean", async () => {
  open("/lab/lost");
  expect((await region("Summary")).getByText(/off in both runs/)).toHaveTextContent(": leader stickiness.");
  expect((await region("Simulation")).getByText(incident.differs)).toBeVisible();
  expect(screen.getByText(/^The boxes show/)).toHaveTextContent("OK: the write is confirmed, or acknowledged");
  expect(screen.getByText("a step in which something goes wrong")).toBeInTheDocument();
  const verdicts = await region("Verdicts");
  expect(verdicts.getByText(/^Violated: the guarantee that /)).toBeVisible();
  expect(verdicts.getAllByText("Longest wait for a write")).toHaveLength(2);
  expect(verdicts.getByText(story.off!.verdicts[0]!.finding!)).not.toBeVisible();
});

it("the player waits while a part of its picture is out of view, unless the user presses Play", async () => {
  let report: (entries: object[]) => void;
  vi.stubGlobal(
    "IntersectionObserver",
    class {
      constructor(callback: typeof report) {
        report = callback;
      }
      observe() {}
      disconnect() {}
    },
  );
  vi.stubGlobal("requestAnimationFrame", () => 0);
  open("/lab/lost");
  await screen.findByLabelText("Pause");
  await act(async () => undefined);
  const stateAt = (intersectionRatio: number) => {
    act(() => report?.([{ intersectionRatio }]));
    return document.querySelector<HTMLElement>("[data-player]")!.dataset["player"];
  };
  expect([0.9, 1, 0].map(stateAt)).toEqual(["paused", "playing", "paused"]);
  fireEvent.click(screen.getByLabelText("Play"));
  expect(stateAt(0.2)).toBe("playing");
});

it.each(["Play", "Previous step", "Next step", /^Replay with/])("%s brings the picture into view", async (name) => {
  open("/lab/lost");
  fireEvent.click(await screen.findByLabelText("Pause"));
  const scroll = vi.spyOn(Element.prototype, "scrollIntoView");
  fireEvent.click(screen.getByLabelText(name));
  expect(scroll.mock.contexts[0]).toContainElement(document.querySelector<HTMLElement>("[data-picture]"));
});

it("a running simulation shows its progress, can be stopped, and can run again", async () => {
  runDocument.mockReturnValueOnce(new Promise(() => undefined));
  open("/lab/lost");
  const progress = await screen.findByRole("progressbar");
  const { onProgress, signal } = runDocument.mock.lastCall![1]!;
  act(() => onProgress!(0.4));
  expect(progress).toHaveAttribute("value", "0.4");
  click("Stop");
  expect(signal!.aborted).toBe(true);
  click("Run again");
  await region("Verdicts");
});

it("a change that the engine rejects hides the old story, and Undo brings the story back", async () => {
  open("/lab/lost");
  await region("Verdicts");
  runDocument.mockRejectedValueOnce(new Error("no such node"));
  click("Experiment", "tab");
  click(/^Remove: Isolate/);
  expect(await screen.findByRole("alert")).toHaveTextContent("The experiment cannot run: no such node");
  expect(screen.queryByRole("region", { name: "Verdicts" })).toBeNull();
  click("Undo");
  await region("Verdicts");
  expect(runDocument.mock.lastCall![0]).toEqual(withTimers(labDocument));
});

it("the protections are grouped and explained, and a switch runs the experiment again", async () => {
  open("/lab/lost");
  await region("Verdicts");
  click("Protections", "tab");
  expect(screen.getByText("Elections")).toHaveTextContent("1 off");
  expect(screen.getByLabelText("commit by majority")).toHaveAccessibleDescription(
    "A majority stores it. Off in one run.",
  );
  fireEvent.click(screen.getByLabelText("pre-vote"));
  await waitFor(() => expect(runDocument.mock.lastCall![0].compare).toEqual(["quorum_commit", "pre_vote"]));
});

it("the first forbidden step leads to the diagram, and disappears when the experiment changes", async () => {
  open("/lab/lost");
  const heading = await screen.findByText("Where the run breaks Raftly’s specification:");
  expect(heading.parentElement).toHaveTextContent(/n1 commits alone\..*A leader needs a quorum\./);
  click("Show 700 ms in the diagram");
  await screen.findByText("diagram of the run off at 700.5");
  click("Experiment", "tab");
  click(/^Remove: Isolate/);
  await screen.findByRole("button", { name: "Show the original" });
  await region("Verdicts");
  expect(screen.queryByText("Where the run breaks Raftly’s specification:")).toBeNull();
});

it("only those sources of an incident that are URLs become links", async () => {
  open("/lab/lost");
  expect((await region("Background")).getByRole("link")).toHaveAttribute("href", "https://example.org/report");
});

it.each(["", "#view=diagram", "#view=embed", "#view=lecture&step=2"])(
  "at /lab/lost%s, a question hides its step and all that follows until the reader has chosen",
  async (fragment) => {
    runDocument.mockResolvedValue({ ...story, document: documentWithQuestion });
    open(`/lab/lost${fragment}`);
    const question = within(await screen.findByRole("group", { name: "What does n1 say?" }));
    const spoilers =
      /answers|stays silent|confirms the write|k=v of term|is gone|Violated|it was lost|diagram of|difference/;
    expect(document.querySelector("main")!.innerHTML).not.toMatch(spoilers);
    click("Nothing");
    expect(question.getByRole("status")).toHaveTextContent("Not quite. The answer is: OK It should.");
    expect(document.body).toHaveTextContent(/n1 answers OK\..*The isolated leader confirms the write\./);
  },
);

it.each(["lecture", "embed"])("in the view %s, neither a link nor End leads past an open question", async (view) => {
  runDocument.mockResolvedValue({ ...story, document: documentWithQuestion });
  open(`/lab/lost#view=${view}&step=4`);
  const steps = await screen.findByRole("navigation", { name: "Steps" });
  expect(steps).toHaveTextContent("Step 2 of 4");
  fireEvent.keyDown(window, { key: "End" });
  expect(document.body).not.toHaveTextContent("is gone");
  click("Nothing");
  expect(document.body).toHaveTextContent("Not quite.");
  fireEvent.keyDown(window, { key: "End" });
  expect(document.body).toHaveTextContent("is gone");
});

it.each([
  ["commit by majority", 1],
  ['"isolated leader" etcd', 1],
  ["“commit by majority”", 1],
  ['"leader isolated"', 0],
])("the search for %s finds %i incidents", async (value, count) => {
  open("/lab/lost");
  await screen.findByLabelText("Verdicts");
  fireEvent.change(screen.getByLabelText("Search incidents"), { target: { value } });
  expect(screen.getByText(/incidents match/)).toHaveTextContent(`${count} of 1`);
});

it("an unknown incident is an error", async () => {
  open("/lab/misspelt");
  expect(await screen.findByRole("alert")).toHaveTextContent("There is no incident named “misspelt”");
});

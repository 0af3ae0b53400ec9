// Walks through every step of every incident, lesson and exercise, and checks that all views show the same moment. The
// nodes of a step come from the engine's replay, and feed the story and the terminal. The other views use the page's.
import { createElement } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import { expect, it, vi } from "vitest";
import type { Incident, RunName } from "@/api/lab";
import type { Grade } from "@/api/lessons";
import type { Run, Step, StepNode, Story } from "@/api/story";
import { nodeOfEvent } from "@/api/traceEvents";
import { cursorOf, selectRow } from "@/features/lab/cursor";
import { diagramOf } from "@/features/lab/diagram/diagramData";
import { StatePanel } from "@/features/lab/diagram/StatePanel";
import { isOnDisk, shownRole, TraceReplay, type ReplayedNode } from "@/features/lab/diagram/traceReplay";
import { randomDocument } from "@/features/lab/document";
import { LESSONS } from "@/features/lab/lessons/lessons";
import { RAFT_DETAILS } from "@/features/lab/player/details";
import { Film } from "@/features/lab/player/film";
import { Player } from "@/features/lab/player/Player";
import { sceneOf, type Scene } from "@/features/lab/player/scene";
import { LogTable } from "@/features/lab/sandbox/LogTable";
import { Recording } from "@/features/lab/sandbox/recording";
import { numberedAlone, runNamesOf, stepsOf } from "@/features/lab/story/rows";
import { call, tell } from "@/test/labEngine";

vi.mock("@/features/lab/player/Picture", () => ({ Picture: () => null }));
vi.setConfig({ testTimeout: 120_000 });

const incidents = await call<Incident[]>("catalogue");
const exercises = LESSONS.flatMap((lesson) =>
  lesson.exercises.map(({ name, solution }) => ({
    name,
    tell: async () =>
      tell((await call<Grade>("grade", JSON.stringify(lesson), "--json", "-", name, ...solution)).document),
  })),
);
const stories = [
  ...incidents.map(({ name, document }) => ({ name, tell: () => tell(document) })),
  ...LESSONS.flatMap(({ parts }) => parts.map((part) => ({ name: part.title!, tell: () => tell(part) }))),
  ...exercises,
  ...[1, 2, 3].map((seed) => ({ name: `random run ${seed}`, tell: () => tell(randomDocument(seed)) })),
];

const plainRole = (role: string) => role.replace("Pre", "").replace("not started", "absent").toLowerCase();
const roleInStory = (role: string) => (role === "PreCandidate" ? "follower" : plainRole(role));

// Maps "index term" to the number of events after which a node treats that entry as committed while a majority of its
// voters, of both lists during a change, has it on disk.
function realCommits({ trace }: Run, replay: TraceReplay): Map<string, number> {
  const commits = new Map<string, number>();
  trace.events.forEach(({ e }, position) => {
    if (!["commit", "log", "disk", "members", "base", "recovered"].includes(e)) return;
    const nodes = replay.after(position + 1);
    for (const { log, commit, members } of nodes) {
      for (const entry of log.filter(([index, term]) => index <= commit && !commits.has(`${index} ${term}`))) {
        const stores = (node: ReplayedNode) =>
          node.base >= entry[0] || (node.log.some((own) => own.join() === entry.join()) && isOnDisk(node, entry));
        const isMajority = (ids: string[]) =>
          2 * nodes.filter((n) => ids.includes(n.id) && stores(n)).length > ids.length;
        if (isMajority(members.voters) && (members.outgoing.length === 0 || isMajority(members.outgoing)))
          commits.set(`${entry[0]} ${entry[1]}`, position + 1);
      }
    }
  });
  return commits;
}

function expectSameNode(shown: StepNode, node: ReplayedNode, isReal: (key: string) => boolean, where: string) {
  const { term, vote, base, commit, log } = node;
  const last = log.at(-1)?.[0] ?? base;
  expect(shown, where).toMatchObject({ role: roleInStory(shownRole(node)), term, vote, base, commit, last });
  for (const { index, term, unsynced = false, believed = false } of shown.log) {
    const entry = log.find((own) => own[0] === index)!;
    expect({ term, unsynced, believed }, `${where}, entry ${index}`).toEqual({
      term: entry[1],
      unsynced: !isOnDisk(node, entry),
      believed: index <= commit && !isReal(`${index} ${term}`),
    });
  }
}

function expectSamePanel(story: Story, run: RunName, row: number, replay: TraceReplay, where: string) {
  const cursor = cursorOf(story, selectRow(row, run));
  const markup = renderToStaticMarkup(createElement(StatePanel, { replay, cursor, which: "" }));
  const [heading, ...panels] = markup.split("<b>");
  expect(heading, where).toContain(`after step ${row + 1}`);
  cursor.step!.nodes.forEach(({ role, log, base, commit }, position) => {
    const panel = panels[position]!;
    expect(roleInStory(/<span[^>]*>([^<]*)/.exec(panel)![1]!), where).toBe(role);
    const entries = [...panel.matchAll(/title="([^"]*)"><span[^>]*>(\d+)/g)];
    expect(entries.length, where).toBe(log.length);
    for (const [, title, index] of entries.filter(([, , index]) => Number(index) > base)) {
      const entry = log.find((one) => one.index === Number(index));
      if (!entry) continue;
      const state = entry.believed ? "believed committed" : entry.index > commit ? "not committed" : "committed";
      expect(title, where).toBe(`${state}, ${entry.unsynced ? "not " : ""}on disk`);
    }
  });
}

function expectSamePicture(step: Step, scene: Scene, isReal: (key: string) => boolean, where: string) {
  step.nodes.forEach(({ role, cut, log, id }, position) => {
    const { status, title, entries = [] } = scene.nodes[position]!;
    expect(title === "pre-candidate" ? "follower" : title === "frozen" ? "paused" : status, where).toBe(role);
    expect(scene.cut.flatMap(([from, to]) => (from === id ? to : [])).sort(), where).toEqual([...cut].sort());
    for (const { key, state } of entries.filter(({ state }) => state === "committed" || state === "unsafe")) {
      const [index, term] = key.split(" ").map(Number);
      expect(state, `${where}, ${id}, entry ${index}`).toBe(isReal(`${index} ${term}`) ? "committed" : "unsafe");
      const told = log.find((entry) => entry.index === index);
      if (told) expect(!!told.believed, where).toBe(state === "unsafe");
    }
  });
}

const CLAIMS: [RegExp, StepNode["role"]][] = [
  [/(n\d+) is elected leader/g, "leader"],
  [/(n\d+) still thinks? (?:it is|they are) the leader/g, "leader"],
  [/(n\d+) steps down/g, "follower"],
  [/(n\d+) (?:stops?:|crash(?:es)?\.|loses? power)(?!.* starts?\.)/g, "down"],
];

function expectTrueText({ trace }: Run, step: Step, scene: Scene, where: string) {
  for (const [claim, role] of CLAIMS) {
    for (const [, id] of step.text.matchAll(claim))
      expect(step.nodes.find((node) => node.id === id)!.role, `${where}: ${step.text}`).toBe(role);
  }
  if (/answer(s|ed) OK/.test(step.text)) expect(scene.client?.exchange?.answer ?? "OK", where).toBe("OK");
  for (const event of step.kind === "summary" ? [] : step.events.map((position) => trace.events[position]!)) {
    if (event.e !== "action" || event.why || ["member", "drop_message"].includes(event.do)) continue;
    expect(step.fault, where).toContain(event.do.replaceAll("_", " "));
    if (!step.fault!.includes(" links")) for (const id of event.nodes ?? []) expect(step.fault, where).toContain(id);
  }
  expect(step.fault ?? "", where).not.toContain("timeout");
}

it.each(stories)("all views of $name show the same at each step", async ({ tell }) => {
  const story = await tell();
  for (const name of runNamesOf(story)) {
    const run = story[name]!;
    const { events, experiment } = run.trace;
    const [replay, lanes] = [new TraceReplay(run.trace), diagramOf(run.trace).roleIntervals];
    const film = new Film(run, { ...RAFT_DETAILS, noops: "all" });
    const commits = realCommits(run, replay);
    if (experiment.off.length === 0 && experiment.swarm === undefined) expect(run.trace.beliefs).toBeUndefined();
    stepsOf(story, name).forEach(({ row, step }, index) => {
      const where = `run "${name}", step ${row + 1}`;
      const isReal = (key: string) => (commits.get(key) ?? Infinity) <= step.end;
      expect([step.number, step.until], where).toEqual([row + 1, events[step.end - 1]!.t]);
      expect(film.clockAt(film.stops[index]!).count, where).toBe(step.end);
      replay.after(step.end).forEach((node, position) => {
        expectSameNode(step.nodes[position]!, node, isReal, `${where}, ${node.id}`);
        // A lane has one role at a time, so it shows the last of the steps that share this time.
        const changesAgain = events.slice(step.end, replay.count(step.until)).some((e) => nodeOfEvent(e) === node.id);
        const lane = lanes[position]!.findLast(({ begin }) => begin <= step.until)!;
        if (!changesAgain) expect(roleInStory(lane.role), where).toBe(step.nodes[position]!.role);
        const list = node.log.findLast(([, , , kind]) => kind === "members" || kind === "joint_members");
        if (list?.[4] && node.up && !experiment.off.some((off) => off.startsWith("configuration_")))
          expect(node.members.voters, `${where}, voters of ${node.id}`).toEqual(list[4]);
      });
      const scene = sceneOf(film.momentOf(index));
      expectSamePanel(story, name, row, replay, where);
      expectSamePicture(step, scene, isReal, where);
      expectTrueText(run, step, scene, where);
    });
  }
});

const storyOf = (name: string) => stories.find((one) => one.name === name)!.tell();

it("a write on two of five servers is only believed committed", async () => {
  const { off } = await storyOf("lose-a-write");
  const film = new Film(off!, RAFT_DETAILS);
  const boxes = off!.steps.flatMap((_, index) => sceneOf(film.momentOf(index)).nodes.flatMap((node) => node.entries!));
  const states = boxes.filter(({ text }) => text.includes("order-34")).map(({ state }) => state);
  expect(new Set(states)).toEqual(new Set(["unsafe", "lost"]));
});

it("the sandbox marks an entry that an isolated leader commits alone", async () => {
  const { trace } = (await storyOf("ack-before-quorum")).off!;
  const scene = new Recording({ ...trace, verdicts: [] }).sceneAt(1000);
  const markup = renderToStaticMarkup(createElement(LogTable, { scene }));
  expect(markup.match(/believed committed/g)).toHaveLength(1);
});

it("a deleted list of voters is shown as deleted", async () => {
  const part = LESSONS.flatMap(({ parts }) => parts).find(({ compare }) => compare?.includes("joint_consensus"))!;
  const { off } = await tell(part);
  const deletion = off!.steps.findIndex(({ kind }) => kind === "truncate");
  const { entries, voters } = sceneOf(new Film(off!, RAFT_DETAILS).momentOf(deletion)).nodes[2]!;
  expect(entries).toContainEqual(expect.objectContaining({ text: "list of 5 voters", state: "lost" }));
  expect(voters).toEqual([["voters", ["n1", "n2", "n3"]]]);
});

it("the player of an exercise counts only the steps of its run", async () => {
  const story = await storyOf("one-cut");
  const { steps } = story.off!;
  expect(steps.at(-1)!.number).toBeGreaterThan(steps.length);
  const alone = numberedAlone(story, "off");
  const markup = renderToStaticMarkup(createElement(Player, { story: alone, run: "off", from: steps.length - 1 }));
  expect(markup).toContain(`aria-valuetext="Step ${steps.length}"`);
});

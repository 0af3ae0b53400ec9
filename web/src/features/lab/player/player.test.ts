// Plays the lessons and the incidents, as the lab's engine simulates them.
import { createElement } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import cloudflare from "@lab/incidents/partial-partition.json";
import { describe, expect, it, vi } from "vitest";
import type { Incident, LabDocument, RunName } from "@/api/lab";
import type { Grade } from "@/api/lessons";
import type { Story } from "@/api/story";
import { detailsAfter, screensOf, stepsOfScreen, vocabularyOf } from "@/features/lab/lessons/course";
import { plainWords } from "@/features/lab/lessons/exercise/plainWords";
import { LESSONS } from "@/features/lab/lessons/lessons";
import { describeScene } from "@/features/lab/player/describeScene";
import { detailsOf, RAFT_DETAILS, type Details } from "@/features/lab/player/details";
import { Film } from "@/features/lab/player/film";
import { Picture } from "@/features/lab/player/Picture";
import { sceneOf, type Scene } from "@/features/lab/player/scene";
import { concludingStep, decidingStep } from "@/features/lab/story/rows";
import { call, tell } from "@/test/labEngine";

vi.mock("@/components/useSize", () => ({ useSize: () => [null, { width: 600 }] }));
vi.mock("@/features/lab/useFittingFont", () => ({ useFittingFont: () => 16 }));
vi.setConfig({ testTimeout: 60_000 });

// Returns the words that the picture shows. Badges, timers and messages are not among them.
function wordsOf(scene: Scene): string {
  vi.stubGlobal("innerHeight", 900);
  return renderToStaticMarkup(createElement(Picture, { scene, flights: [], t: 0 })).replace(/(<[^>]*>)+/g, " ");
}

const incidents = await call<Incident[]>("catalogue");
const incident = (name: string) => tell(incidents.find((one) => one.name === name)!.document);

const pairs: { name: string; document: LabDocument; knows?: Partial<Details> }[] = [
  ...incidents,
  ...LESSONS.flatMap((lesson) =>
    lesson.parts.map((part) => ({ name: part.title!, document: part, knows: vocabularyOf(LESSONS, lesson) })),
  ),
].filter(({ document }) => document.compare?.length > 0);

it.each(pairs)("the two pictures of $name differ at the deciding step", async ({ document, knows }) => {
  const story = await tell(document);
  const row = story.rows[story.first_difference!]!;
  const [off, on] = (["off", "on"] as const).map((name) => {
    const film = new Film(story[name]!, { ...detailsOf(story), ...knows });
    const moment = film.momentOf(decidingStep(story, name) ?? 0);
    // If the step occurs only in the other run, this run is shown at the same time. Otherwise it would differ merely by
    // being earlier.
    const other: RunName = name === "on" ? "off" : "on";
    const until = row[name] === undefined ? story[other]!.steps[row[other]!]!.until : 0;
    return wordsOf(sceneOf({ ...moment, count: Math.max(moment.count, film.history.replay.count(until)) }));
  });
  expect(off).not.toBe(on);
});

// Describes the picture on which the player of an incident comes to rest.
function lastPicture(story: Story, run: RunName): string {
  const step = concludingStep(story, run) ?? story[run]!.steps.length - 1;
  return describeScene(sceneOf(new Film(story[run]!, detailsOf(story)).momentOf(step)));
}

it.each(incidents)("$name comes to rest on its harm, which the protected run does not show", async ({ document }) => {
  const story = await tell(document);
  expect(story.off!.steps[concludingStep(story, "off")!]!.bad).toBe(true);
  expect(lastPicture(story, "off")).not.toBe(lastPicture(story, "on"));
});

it.each([
  ["partial-partition", "off", /n3 \(follower, term \d+, deposed\)/],
  ["removed-server", "off", /deposed.*n4 \(candidate[^)]*not a member/],
  ["stale-read", "off", /1 of 3 say n3 leads.*Result: old/],
  ["stale-read", "on", /1 of 3 say n3 leads.*Result: No answer/],
  ["index-apart-from-state", "off", /\(leader, term 2, visits is 55\)/],
  ["latent-sector-error", "off", /(no intact copy\) has [^.]*unreadable.*){3}/],
  ["bit-rot", "on", /^(?!.*corrupt\)).*has repaired/],
  ["snapshot-conflict", "off", /draft-8[^.]*conflicts/],
  ["acknowledged-by-index", "off", /order-16[^(]*\(term 1, deleted.*order-17[^(]*\(term 1, deleted/],
  ["figure-8", "off", /(deleted.*){3}/],
  ["slow-store", "off", /n3 \(leader[^)]*3 copies, but too late, slow network/],
  ["disk-full", "on", /photo-\d+ =\s<long value>/],
] as const)("the last picture of %s (%s) shows what the outcome says", async (name, run, expected) =>
  expect(lastPicture(await incident(name), run)).toMatch(expected),
);

it.each([
  ["disk-full", /they refuse writes/, /^(?!.*copies).*Result: Refused/],
  ["bit-flip-in-memory", /saves its data/, /n3 \([^)]*saves a snapshot/],
  ["snapshot-conflict", /it discards a log/, /entry 6, 6 writes \(deleted\), draft-7[^.]*deleted.*draft-8[^.]*deleted/],
  ["single-server-change", /refuses changes/, /n1 \(leader[^)]*refuses the change/],
])("the picture of %s shows the sentence %s", async (name, sentence, expected) => {
  const story = await incident(name);
  const { run, row } = story.screens.find(({ text }) => sentence.test(text))!;
  const moment = new Film(story[run]!, detailsOf(story)).momentOf(story.rows[row!]![run]!);
  expect(describeScene(sceneOf(moment))).toMatch(expected);
});

it.each(incidents)(
  "each number in a sentence of $name occurs in its step or its picture",
  async ({ name, document }) => {
    // The picture does not show the value in a corrupt memory.
    const hidden = name === "bit-flip-in-memory" ? ["101"] : [];
    const numbersIn = (text: string): string[] => text.match(/\b\d+\b/g) ?? [];
    const story = await tell(document);
    for (const { run, row, text } of story.screens.filter(({ text }) => numbersIn(text).length > 0)) {
      const moment = new Film(story[run]!, detailsOf(story)).momentOf(story.rows[row!]![run]!);
      const shown = numbersIn(`${moment.step!.text} ${describeScene(sceneOf(moment))}`);
      expect([...shown, ...hidden], text).toEqual(expect.arrayContaining(numbersIn(text)));
    }
  },
);

it("a new leader has no election timer", async () => {
  const story = await incident("stale-log-elected");
  const film = new Film(story.off!, detailsOf(story));
  const elections = film.history.all("role").filter(({ role }) => role === "Leader");
  const nodes = elections.flatMap(({ position }) => sceneOf(film.momentOf(0, position + 1)).nodes);
  const timed = nodes.filter(({ deadline }) => deadline !== undefined).map(({ status }) => status);
  expect(timed).toContain("follower");
  expect(timed).not.toContain("leader");
});

it("Cloudflare's incident says how many writes its run confirms", async () => {
  const { acknowledged } = (await incident(cloudflare.name)).off!.trace.summary;
  const writes = cloudflare.experiment.actions.filter((action) => action.do === "put").length;
  expect(cloudflare.differs).toContain(`confirms ${acknowledged} of ${writes}`);
});

// Plays the first screen of a lesson whose text matches. Returns each new message and each new state, in order.
async function play(name: string, text: RegExp): Promise<string> {
  const lesson = LESSONS.find((one) => one.name === name)!;
  const position = screensOf(lesson).findIndex(({ screen }) => text.test(screen.text));
  const { part, index } = screensOf(lesson)[position]!;
  const story = await tell(part);
  const { run, from, to } = stepsOfScreen(story, index, false)!;
  const knows = vocabularyOf(LESSONS, lesson, screensOf(lesson).slice(0, position + 1));
  const film = new Film(story[run]!, detailsAfter(story[run]!.steps.slice(0, to + 1), knows));
  const seen = new Set<string>();
  for (let time = film.beginOf(from) + 1; time <= film.stops[to]!; time += 50) {
    seen.add(describeScene(sceneOf(film.momentOf(film.stepAt(time), film.clockAt(time).count))));
    for (const { from = "shop", to = "shop", text } of film.flightsAt(time)) seen.add(`${from}>${to} ${text}`);
  }
  return [...seen].join("\n");
}

describe("a screen shows what its text is about:", () => {
  it.each([
    ["a write", "majority", /when two of the three/, /shop>n3.*n3>n2 order.*n2>n3 ✓.*2 of 3 copies.*n3>shop OK/s],
    ["an election", "elections", /\*\*candidate/, /candidate, 1 of 3 votes.*n2>n1 vote\?.*n1>n2 yes.*leader, 2 of 3/s],
    ["a refused vote", "election-restriction", /\*\*behind/, /n1>n2 vote\?.*refuses n1: log is behind.*n2>n1 no/s],
    ["an early OK", "commit", /marks the write/, /1 of 3 copies[^\n]*believed committed.*n3>shop OK/s],
    ["a conflict", "commit", /last copy of/, /paid \(term 1, deleted\), empty entry \(term 2/],
    ["a lost commit", "election-restriction", /replaces a committed order/, /deleted\)[^.]*\. n3[^.]*1, committed/],
    ["lost replies", "retries", /The copies from n3 arrive/, /n3 reaches n1, but nothing comes back.*n1>n3 ✓/s],
    ["a missing sync", "disks", /without a sync/, /believed committed, in memory.*OK/s],
    ["a failed sync", "disks", /never reached the disk/, /sync failed.*in memory.*n1>shop OK.*no power.*\(lost/s],
    ["a corrupt value", "disks", /turns into 101/, /101 \(corrupt\)/],
    ["a read", "reads", /replies to its heartbeat/, /shop>n2.*n2>n1 ♥.*n1>n2 ✓.*2 of 3 say n2 leads.*n2>shop 80/s],
    ["two lists of voters", "membership", /both lists/, /old voters n1 n2 n3, new voters n1 n2 n3 n4 n5/],
    ["uncounted copies", "figure-8", /Now three of five/, /3 copies, 2\scounted[^\n]*$/],
    ["copies that may not count", "figure-8", /on three servers again/, /3 copies, but old term[^\n]*$/],
    ["a sync", "disks", /\*\*sync/, /paid \([^)]*in memory.*paid \(committed\)/s],
    ["a crash", "elections", /the heartbeats stop/, /n3 \(crashed\)/],
    ["repeated ties", "elections", /ends in a tie/, /candidate, term 1.*candidate, term 3/s],
    ["a server that may not vote", "membership", /may not vote until/, /n2 \(no vote/],
    ["a server that may vote", "membership", /as if nothing had happened/, /n2 \(follower[^\n]*$/],
    ["an older last term", "election-restriction", /so n3 is behind/, /leader, term 3[^)]*refuses n3: log is behind/],
    ["a ticket", "retries", /\*\*ticket/, /credit is 10\) has[^.]*term 1, ticket 1[^.]*term 2, ticket 1/],
  ])("%s", async (_, lesson, text, expected) => expect(await play(lesson, text)).toMatch(expected));
});

it("the picture omits the logs, disks and timers that a trace lacks", async () => {
  const { on: run } = await tell(LESSONS[0]!.parts[1]!);
  const types = ["sent", "arrived", "lost", "role", "term"];
  const events = run.trace.events.map((event) =>
    types.includes(event.e) ? event : { t: event.t, e: "note" as const, node: "", text: "" },
  );
  const film = new Film({ ...run, trace: { ...run.trace, events } }, { ...RAFT_DETAILS, disks: true });
  const scene = sceneOf(film.momentOf(0));
  expect(describeScene(scene)).toBe("n1 (follower, term 1). n2 (follower, term 1). n3 (leader, term 1, 3 of 3 votes).");
  expect(wordsOf(scene)).not.toMatch(/disk|memory|stored|client/);
});

// This test fails if a sentence of the narrator is reworded so that plainWords no longer translates it.
it.each(LESSONS)("the exercises of $name are told in the words of their pictures", async (lesson) => {
  const knows = vocabularyOf(LESSONS, lesson);
  for (const { name, solution } of lesson.exercises) {
    const grade = await call<Grade>("grade", JSON.stringify(lesson), "--json", "-", name, ...solution);
    const { on, off } = await tell(grade.document);
    for (const { text } of [grade, on.outcome, ...on.steps, ...(off?.steps ?? [])]) {
      const told = plainWords(text, knows);
      expect.soft(told).not.toMatch(/\b(client|node)/i);
      if (!knows.disks) expect.soft(told).not.toMatch(/\bpower\b/);
      if (lesson === LESSONS[0]) expect.soft(told).not.toMatch(/\bterm\b/);
    }
  }
});

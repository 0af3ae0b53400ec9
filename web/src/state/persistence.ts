// Saves state in the browser, so that it survives a reload. Preferences are shared by all browser tabs. The timeline
// and the scenario results are saved per tab, and belong to one login.
import { PATH_PREFIX } from "@/api/pathPrefix";
import type { Lanes } from "@/state/lanes";
import { AUTO_HEAL_MS, defaultPreferences, type Preferences } from "@/state/preferences";
import type { Run } from "@/state/run";
import { initialState, type AppStore, type State } from "@/state/state";
import { TIMELINE_LIMIT, type Timeline } from "@/state/timeline";

const PREFERENCES = "raftly.preferences";
const LOGIN = `raftly.login${PATH_PREFIX}`;
const SESSION = `raftly.tab${PATH_PREFIX}`;
const WRITE_AFTER_MS = 250;

interface Session {
  login: string;
  timeline: Timeline;
  latest: Record<string, Run>;
  lanes: Lanes["runs"];
}

// Returns a text that all tabs share, and that changes whenever somebody logs in or out. It is no secret.
export function readLogin(): string {
  return read<string>(localStorage, LOGIN) ?? "";
}

export function writeLogin(login: string): void {
  write(localStorage, LOGIN, login);
}

export function forgetTab(): void {
  write(sessionStorage, SESSION, null);
}

export function restore(): State {
  const stored = read<Session>(sessionStorage, SESSION);
  // A tab that was closed or asleep has missed the logout.
  const session = stored?.login === readLogin() ? stored : undefined;
  const runs = Object.values(session?.latest ?? {});
  const endedLanes = Object.entries(session?.lanes ?? {}).map(([id, { seen }]) => [id, { seen, until: 0 }] as const);
  return {
    ...initialState,
    preferences: validPreferences(read<Preferences>(localStorage, PREFERENCES)),
    timeline: validTimeline(session?.timeline),
    lanes: { recent: [], runs: Object.fromEntries(endedLanes) },
    runs: { running: null, latest: Object.fromEntries(runs.map((run) => [run.scenario, endInterruptedRun(run)])) },
  };
}

// Keeps the browser's storage up to date with `store`. Saves shortly after each change, and when the page is closed.
// Returns a function that stops this.
export function persist(store: AppStore): () => void {
  const login = readLogin();
  let saved: State = store.get();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const save = () => {
    clearTimeout(timer);
    timer = undefined;
    const { preferences, timeline, runs, lanes } = store.get();
    if (preferences !== saved.preferences) write(localStorage, PREFERENCES, preferences);
    if (timeline !== saved.timeline || runs !== saved.runs || lanes.runs !== saved.lanes.runs) {
      write(sessionStorage, SESSION, { login, timeline, latest: runs.latest, lanes: lanes.runs } satisfies Session);
    }
    saved = store.get();
  };
  const unsubscribe = store.subscribe(() => {
    timer ??= setTimeout(save, WRITE_AFTER_MS);
  });
  window.addEventListener("pagehide", save);
  return () => {
    unsubscribe();
    clearTimeout(timer);
    window.removeEventListener("pagehide", save);
  };
}

function validPreferences(stored: Partial<Preferences> | undefined): Preferences {
  const { autoHealMs = NaN, theme } = stored ?? {};
  const inRange = autoHealMs >= AUTO_HEAL_MS.min && autoHealMs <= AUTO_HEAL_MS.max;
  return {
    autoHealMs: inRange ? autoHealMs : defaultPreferences.autoHealMs,
    theme: theme === "light" || theme === "dark" ? theme : defaultPreferences.theme,
  };
}

function validTimeline(stored: Timeline | undefined): Timeline {
  if (!Array.isArray(stored?.events) || typeof stored.nextId !== "number") return initialState.timeline;
  // A reload ends the event stream, which the old page records as a loss. The new page has a stream of its own.
  const events = stored.events.filter(({ kind }) => kind !== "stream");
  return { events: events.slice(0, TIMELINE_LIMIT), problems: [], nextId: stored.nextId };
}

// Marks a scenario run as cancelled if the page was closed before the run finished.
function endInterruptedRun({ healAt: _, ...run }: Run): Run {
  if (run.verdict) return run;
  const step = run.steps.find(({ status }) => status === "running");
  const steps = run.steps.map((other): Run["steps"][number] =>
    other === step ? { ...other, status: "failed" } : other,
  );
  const where = step ? ` during “${step.title}”` : "";
  const message = `The page was closed or reloaded${where}. The scenario’s fault and keys were left to expire on the servers.`;
  return { ...run, steps, verdict: { outcome: "cancelled", message, facts: [] } };
}

function read<Value>(storage: Storage, key: string): Value | undefined {
  try {
    return (JSON.parse(storage.getItem(key) ?? "null") as Value | null) ?? undefined;
  } catch {
    return undefined;
  }
}

function write(storage: Storage, key: string, value: unknown): void {
  try {
    storage.setItem(key, JSON.stringify(value));
  } catch {
    // The storage is full or disabled. The page works without it.
  }
}

// Maps the URL fragment (the part after #) to the selected tab and item, for example #/chaos/isolate.
import { scenarios } from "@/scenarios";

export const TABS = [
  { id: "scenarios", title: "Scenarios" },
  { id: "chaos", title: "Chaos" },
  { id: "kv", title: "KV ops" },
  { id: "members", title: "Members" },
  { id: "settings", title: "Settings" },
  { id: "overview", title: "Overview" },
] as const;

export type TabId = (typeof TABS)[number]["id"];

// The items that can be selected in each tab. The first one is the default.
export const ITEMS = {
  overview: [],
  scenarios: scenarios.map(({ id }) => id),
  chaos: ["isolate", "partition", "delay", "loss"],
  kv: ["keys", "put", "get", "delete"],
  members: ["list"],
  settings: ["election-timeout", "heartbeat", "auto-heal"],
} as const satisfies Record<TabId, readonly string[]>;

export interface Route {
  tab: TabId;
  // The selected item of every tab, including hidden tabs.
  items: Readonly<Record<TabId, string>>;
}

export const initialRoute: Route = {
  tab: "scenarios",
  items: {
    overview: "",
    scenarios: ITEMS.scenarios[0]!,
    chaos: "isolate",
    kv: "keys",
    members: "list",
    settings: "election-timeout",
  },
};

// Returns `route` updated from the URL fragment `hash`. A missing or unknown tab selects the first tab.
// A missing or unknown item leaves the selection within the tab unchanged.
export function applyHash(route: Route, hash: string): Route {
  const [first = "", second = ""] = hash.replace(/^#\/?/, "").split("/");
  if (!isTab(first)) return { ...route, tab: initialRoute.tab };
  const items: readonly string[] = ITEMS[first];
  const item = items.includes(second) ? second : route.items[first];
  return { tab: first, items: { ...route.items, [first]: item } };
}

export function addressOf(tab: TabId, item: string): string {
  return item ? `#/${tab}/${item}` : `#/${tab}`;
}

// With `replace`, the browser's history gets no new step.
export function go(tab: TabId, item: string, replace = false): void {
  location[replace ? "replace" : "assign"](addressOf(tab, item));
}

function isTab(text: string): text is TabId {
  return TABS.some(({ id }) => id === text);
}

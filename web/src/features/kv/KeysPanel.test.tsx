import { act, fireEvent, screen, waitFor, within } from "@testing-library/react";
import { beforeEach, expect, it } from "vitest";
import type { Session } from "@/api/session";
import { KeysPanel } from "@/features/kv/KeysPanel";
import { SessionContext } from "@/state/session";
import { FakeKeys } from "@/test/fakeKeys";
import { asksBeforeLeaving, renderWith, session } from "@/test/fixtures";

let server: FakeKeys;
beforeEach(() => void (server = new FakeKeys({ "a/1": "one", "a/2": "2", b: "" })));

async function show(user: Session | null = null) {
  const view = renderWith(
    <SessionContext.Provider value={user}>
      <KeysPanel active />
    </SessionContext.Provider>,
  );
  await screen.findByText("Live: updates automatically");
  return view;
}
const rows = () => within(screen.getByRole("list", { name: "Keys" })).getAllByRole("listitem");
const texts = () => rows().map((row) => row.textContent);
const open = (key: string) => {
  const row = rows().find((each) => each.dataset["key"] === key)!;
  fireEvent.click(within(row).getAllByRole("button")[0]!);
  return row;
};
const press = (name: string | RegExp) => fireEvent.click(screen.getByRole("button", { name }));
const type = (label: string | RegExp, value: string) =>
  fireEvent.change(screen.getByLabelText(label), { target: { value } });

it("lists keys with their values and versions, and marks empty values", async () => {
  await show();
  expect(texts()).toEqual(["▸a/1oneversion v1", "▸a/22version v2", "▸bemptyversion v3"]);
  expect(screen.getByText("3 keys")).toBeInTheDocument();
});

it("sends no requests while it is hidden", () => {
  renderWith(<KeysPanel active={false} />);
  expect(server.requests).toEqual([]);
});

it("filters by prefix, and keeps the old rows until the response", async () => {
  await show();
  type("Prefix", "a/");
  expect(rows()).toHaveLength(3);
  await waitFor(() => expect(rows()).toHaveLength(2));
  expect(server.requests.map(({ what }) => what)).toContain("GET /keys?limit=100&prefix=a%2F");
});

it("overwrites only the version that was opened", async () => {
  await show();
  const row = open("a/1");
  press("Edit");
  type("New value (replaces version 1)", "mine");
  act(() => void server.put("a/1", "theirs"));
  await within(row).findByText("This key has changed to version 4.");
  expect(within(row).getByLabelText(/New value/)).toHaveValue("mine");
  press("Save");
  const conflict = await screen.findByRole("alert");
  expect(conflict).toHaveTextContent("not saved, because the key already had version 4, with this value:theirs");
  expect(server.requests.find(({ what }) => what.startsWith("PUT"))?.headers["If-Match"]).toBe('"1"');
  press("Overwrite version 4");
  await waitFor(() => expect(row).toHaveTextContent("a/1mineversion v5"));
  expect(within(row).getAllByRole("button")[0]).toHaveFocus();
});

it("keeps the edited value if another client deletes the key", async () => {
  await show();
  const row = open("a/1");
  press("Edit");
  act(() => void server.delete("a/1"));
  await within(row).findByText("This key no longer exists.");
  press("Cancel");
  await waitFor(() => expect(rows()).toHaveLength(2));
});

it("keeps an edited value while the user opens and edits other keys", async () => {
  await show();
  const row = open("a/1");
  press("Edit");
  type(/New value/, "mine");
  open("a/1");
  const other = open("a/2");
  press("Edit");
  fireEvent.click(within(other).getByRole("button", { name: "Cancel" }));
  expect(within(row).getByLabelText(/New value/)).toHaveValue("mine");
});

it("keeps a new key if the user presses New key again", async () => {
  await show();
  press("New key…");
  type("Initial value", "mine");
  press("New key…");
  expect(screen.getByLabelText("Initial value")).toHaveValue("mine");
});

it.each([
  ["Edit", "Save", [/New value/, /Time to live/]],
  ["New key…", "Create", ["New key", "Initial value", /Time to live/]],
])("takes no input after %s and %s, because the response closes the form", async (begin, submit, labels) => {
  await show();
  open("b");
  press(begin);
  type(labels[0]!, "c");
  const release = server.hold(/^\/keys\//);
  press(submit);
  for (const label of labels) expect(screen.getByLabelText(label)).toHaveAttribute("readonly");
  release();
  await waitFor(() => expect(screen.queryByRole("button", { name: submit })).toBeNull());
});

it("does not claim to have created a key after the user has given up in a conflict", async () => {
  await show();
  type("Prefix", "a/");
  await waitFor(() => expect(rows()).toHaveLength(2));
  press("New key…");
  type("New key", "b");
  press("Create");
  const giveUp = within(await screen.findByRole("alert")).getAllByRole("button")[1]!;
  fireEvent.click(giveUp);
  expect(screen.queryByText(/was created/)).toBeNull();
  expect(giveUp).toHaveTextContent("Discard my change");
});

it("offers to add only if the value is a number", async () => {
  await show();
  open("a/1");
  expect(screen.queryByRole("button", { name: "Add" })).toBeNull();
  const row = open("a/2");
  type("Number to add", "x");
  expect(screen.getByRole("button", { name: "Add" })).toBeDisabled();
  type("Number to add", "-5");
  press("Add");
  await waitFor(() => expect(row).toHaveTextContent("a/2-3version v4"));
});

it("adds only once, even if the user has to retry", async () => {
  server.instead.push(...Array.from({ length: 5 }, () => ({ what: /POST/, status: 504, after: true })));
  await show();
  const row = open("a/2");
  press("Add");
  await within(row).findByText("Outcome unknown: status 504", {}, { timeout: 10_000 });
  press("Add");
  await waitFor(() => expect(server.count("POST")).toBe(6));
  expect(server.entries.get("a/2")).toMatchObject({ value: "3", version: 4 });
  // Wait until the retry has completed. The next click is then a new write, and increments the value again.
  await waitFor(() => expect(screen.getByRole("button", { name: "Add" })).toBeEnabled());
  press("Add");
  await waitFor(() => expect(server.entries.get("a/2")?.value).toBe("4"));
}, 20_000);

it("adds only once if retries are rejected after an unknown outcome", async () => {
  server.instead.push(
    { what: /POST/, status: 502, after: true },
    { what: /POST/, status: 507 },
    { what: /POST/, status: 429 },
  );
  const { store } = await show();
  const row = open("a/2");
  for (const status of [502, 429]) {
    press("Add");
    await within(row).findByText(`Outcome unknown: status ${status}`, {}, { timeout: 10_000 });
  }
  press("Add");
  await waitFor(() => expect(store.get().timeline.events[0]).toMatchObject({ detail: "added, version 4" }));
}, 20_000);

it("shows the sum even if the response does not contain it", async () => {
  server.dropsValues = true;
  const { store } = await show();
  const release = server.hold(/^\/keys\//);
  const row = open("a/2");
  press("Add");
  await waitFor(() => expect(row).toHaveTextContent("a/23version v4"));
  release();
  await waitFor(() => expect(store.get().timeline.events[0]).toMatchObject({ detail: "added, version 4" }));
  expect(row).toHaveTextContent("a/23version v4");
});

it("leaves an edited key attached to its lease", async () => {
  server.put("lock", "old", 7);
  await show();
  open("lock");
  press("Edit");
  type(/New value/, "new");
  press("Save");
  await waitFor(() => expect(server.entries.get("lock")).toMatchObject({ value: "new", lease: 7 }));
});

it("shows a key's remaining time or its lease in its details", async () => {
  server.entries.get("b")!.remaining_ms = 2.5 * 3_600_000 - 1000;
  server.put("lock", "holder");
  server.entries.get("lock")!.lease = 7;
  await show();
  open("b");
  await screen.findByText(/expires in 2 h 29 min/);
  open("lock");
  await screen.findByText(/deleted when lease 7 ends/);
  act(() => void server.put("lock", "permanent"));
  await waitFor(() => expect(screen.queryByText(/deleted when/)).toBeNull());
});

it("corrects the remaining time if the cluster's clock has stood still", async () => {
  server.entries.get("b")!.remaining_ms = 0;
  await show();
  open("b");
  await screen.findByText(/due to expire/);
  server.entries.get("b")!.remaining_ms = 2.5 * 3_600_000 - 1000;
  await screen.findByText(/expires in 2 h 29 min/, undefined, { timeout: 20_000 });
}, 30_000);

it("warns that an expired key becomes permanent if it is created again", async () => {
  server.entries.get("b")!.remaining_ms = 500;
  await show();
  open("b");
  press("Edit");
  await screen.findByText(/empty: keep the remaining time/);
  act(() => void server.delete("b"));
  await screen.findByText("empty: never expires");
  expect(screen.queryByText(/keep the remaining time/)).toBeNull();
});

it("creates a key with a time to live, but not with an invalid one", async () => {
  await show();
  press("New key…");
  type("New key", "c");
  type("Time to live (s)", "1h");
  expect(screen.getByRole("button", { name: "Create" })).toBeDisabled();
  type("Time to live (s)", "90");
  press("Create");
  await waitFor(() => expect(server.entries.get("c")?.remaining_ms).toBe(90_000));
});

it.each([
  ["", 5_000],
  ["60", 60_000],
  ["0", undefined],
])("saves an expiring key with the time to live %j", async (text, remaining_ms) => {
  server.entries.get("b")!.remaining_ms = 5_000;
  await show();
  open("b");
  press("Edit");
  type("Time to live (s)", text);
  press("Save");
  await waitFor(() => expect(server.entries.get("b")?.version).toBe(4));
  expect(server.entries.get("b")?.remaining_ms).toBe(remaining_ms);
});

it("deletes only after confirmation", async () => {
  const { store } = await show();
  open("b");
  press("Delete…");
  press("Cancel");
  press("Delete…");
  expect(server.count("DELETE")).toBe(0);
  press("Delete version 3");
  await waitFor(() => expect(rows()).toHaveLength(2));
  expect(server.requests.at(-1)!.headers["If-Match"]).toBe('"3"');
  expect(screen.getByRole("list", { name: "Keys" })).toHaveFocus();
  expect(store.get().timeline.events[0]).toMatchObject({ kind: "kv", title: "DELETE b" });
});

it("creates a key, and reports if it is not in the list", async () => {
  await show();
  type("Prefix", "a/");
  await waitFor(() => expect(rows()).toHaveLength(2));
  press("New key…");
  expect(screen.getByLabelText("New key")).toHaveValue("a/");
  type("New key", "c");
  type("Initial value", "see");
  press("Create");
  await screen.findByText(/not in the list below/);
  expect(server.requests.at(-1)!.headers["If-None-Match"]).toBe("*");
  expect(server.entries.get("c")?.value).toBe("see");
});

it("disables changes that the session does not permit, and says why", async () => {
  await show(session("eve", ["read", "chaos"]));
  open("a/2");
  for (const name of ["New key…", "Edit", "Add", "Delete…"]) {
    expect(screen.getByRole("button", { name })).toBeDisabled();
  }
  expect(screen.getByRole("button", { name: "New key…" })).toHaveAccessibleDescription(
    "This requires the role write, which the token “eve” lacks.",
  );
});

it("is not live while the page has lost its node, unless the node only refuses the event stream", async () => {
  const { store } = await show();
  act(() => store.dispatch({ type: "stream", status: "reconnecting", at: 1 }));
  expect(screen.getByRole("status")).toHaveTextContent("Connection lost");
  act(() => store.dispatch({ type: "history_failed", error: "forbidden", refused: true }));
  expect(screen.getByRole("status")).toHaveTextContent("Live");
});

it.each([
  ["New key…", "New key"],
  ["New key…", "Initial value"],
  ["New key…", /Time to live/],
  ["Edit", /New value/],
  ["Edit", /Time to live/],
])("lets the browser ask before it discards a draft: %s, %s", async (button, label) => {
  await show();
  open("a/1");
  press(button);
  expect(asksBeforeLeaving()).toBe(false);
  type(label, "5");
  expect(asksBeforeLeaving()).toBe(true);
  press("Cancel");
  expect(asksBeforeLeaving()).toBe(false);
});

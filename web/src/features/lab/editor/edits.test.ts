import { describe, expect, it } from "vitest";
import type { LabDocument } from "@/api/lab";
import { withAction, withoutAction, withProtection, withShrunk } from "@/features/lab/editor/edits";
import { labDocument } from "@/test/labStory";

const references = ({ focus, screens }: LabDocument) => [focus, ...screens!.map(({ step }) => step)];

describe("the highlight and the sentences", () => {
  it("follow their actions when an earlier client is added", () => {
    const changed = withAction(labDocument, { at_ms: 5, do: "get", node: "L", key: "k" });
    expect(changed.experiment.actions.map(({ at_ms }) => at_ms)).toEqual([5, 20, 30, 60]);
    expect(references(changed)).toEqual([2, "op:2", "action:3"]);
  });
  it("follow a client's retry", () => {
    const retry: LabDocument = { ...labDocument, screens: [{ run: "on", step: "op:1.2", text: "" }] };
    expect(references(withAction(retry, { at_ms: 5, do: "get", node: "L", key: "k" }))).toEqual([2, "op:2.2"]);
  });
  it("follow an action that is moved", () => {
    expect(references(withAction(labDocument, { at_ms: 25, do: "heal" }, 2))).toEqual([1, "op:1", "action:1"]);
  });
  it("never pass to another action when their own action is removed", () => {
    const twoClients = withAction(labDocument, { at_ms: 90, do: "get", node: "L", key: "k" });
    expect(references(withoutAction(twoClients, 1))).toEqual([undefined, "none", "action:1"]);
  });
});

it("a membership change makes the experiment allow such changes", () => {
  expect(withAction(labDocument, { at_ms: 5, do: "member", leave: ["n2"] }).experiment.members_change).toBe(true);
});

it("a protection is switched off for one run, and switched on for both", () => {
  expect(withProtection(labDocument, "pre_vote", false).compare).toEqual(["quorum_commit", "pre_vote"]);
  expect(withProtection(labDocument, "quorum_commit", true).compare).toEqual([]);
  expect(withProtection(labDocument, "stickiness", true).experiment.off).toEqual([]);
});

it("a shrunk experiment keeps the title, the comparison, and even the sentences about removed actions", () => {
  const experiment = { ...labDocument.experiment, actions: [] };
  expect(withShrunk(labDocument, { ...experiment, off: ["quorum_commit"] })).toEqual({
    title: labDocument.title,
    compare: ["quorum_commit"],
    screens: labDocument.screens!.map((screen) => ({ ...screen, step: "none" })),
    experiment: { ...experiment, off: [] },
  });
});

import { describe, expect, it } from "vitest";
import type { Incident } from "@/api/lab";
import { grouped } from "@/features/lab/catalogue/catalogueOrder";
import { search } from "@/features/lab/catalogue/search";
import { incident, protections } from "@/test/labStory";

describe("the catalogue", () => {
  const named = (name: string, compare: string[], systems: string[]) =>
    ({ name, document: { compare }, systems }) as Incident;
  const all = [
    named("a", ["quorum_commit"], []),
    named("b", ["pre_vote", "stickiness"], ["etcd", "Consul"]),
    named("c", ["pre_vote"], ["etcd"]),
  ];
  const names = (order: "first" | "rule" | "system") =>
    grouped(all, protections, order).map(([heading, ones]) => [heading, ones.map(({ name }) => name).join("")]);
  it("is in learning order, or grouped by rule or by system", () => {
    expect(names("first")).toEqual([["", "abc"]]);
    expect(names("rule")).toEqual([
      ["commit by majority", "a"],
      ["leader stickiness", "b"],
      ["pre-vote", "bc"],
    ]);
    expect(names("system")).toEqual([
      ["Consul", "b"],
      ["etcd", "bc"],
      ["Constructed examples", "a"],
    ]);
  });
});

describe("the search", () => {
  const other: Incident = { ...incident, name: "other", keywords: ["fsync"], systems: ["PostgreSQL"] };
  it.each([
    ["", ["lost", "other"]],
    ["Split-Brain", ["lost"]],
    [" fsync postgres ", ["other"]],
    ["etcd", ["lost"]],
    ["isolated leader", ["lost", "other"]],
    ["etcd fsync", []],
  ])("for '%s' finds the incidents that contain every word", (query, names) => {
    expect(search([incident, other], protections, query).map(({ name }) => name)).toEqual(names);
  });
});

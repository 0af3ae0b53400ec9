import { expect, it } from "vitest";
import { EXPLAINERS as CHAOS } from "@/features/chaos/explainers";
import { EXPLAINERS as KV } from "@/features/kv/explainers";
import { EXPLAINERS as MEMBERS } from "@/features/members/explainers";
import { EXPLAINERS as SETTINGS } from "@/features/settings/explainers";

const all = Object.entries({ ...CHAOS, ...KV, ...MEMBERS, ...SETTINGS });

it("every explanation cites a section, except that of the auto-heal delay", () => {
  expect(all.filter(([, { section }]) => !section?.includes("§")).map(([id]) => id)).toEqual(["auto-heal"]);
});

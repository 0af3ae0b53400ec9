import { beforeEach, expect, it, vi } from "vitest";
import { findFailingSeed, SEEDS } from "@/features/lab/seeds/search";

const runSeed = vi.hoisted(() => vi.fn());
vi.mock("@/api/engine/seeds", () => ({ runSeed }));
beforeEach(() => void vi.stubGlobal("navigator", { hardwareConcurrency: 4 }));

const { signal } = new AbortController();

it("returns the lowest failing seed, even if a higher seed fails first", async () => {
  const finish = new Map<number, (passed: boolean) => void>();
  runSeed.mockImplementation((seed) => new Promise((done) => finish.set(seed, (passed) => done({ seed, passed }))));
  const found = findFailingSeed(1, [], signal, () => undefined);
  finish.get(3)!(false);
  finish.get(2)!(false);
  finish.get(1)!(true);
  await expect(found).resolves.toMatchObject({ seed: 2 });
  expect([...finish.keys()]).toEqual([1, 2, 3]);
});

it("runs every remaining seed once if none fails", async () => {
  runSeed.mockImplementation(async (seed) => ({ seed, passed: true }));
  const seeds: number[] = [];
  await expect(findFailingSeed(SEEDS - 4, [], signal, ({ seed }) => seeds.push(seed))).resolves.toBeUndefined();
  expect(seeds).toEqual([996, 997, 998, 999, 1000]);
});

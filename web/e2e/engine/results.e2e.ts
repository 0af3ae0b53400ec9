// Checks that the clang and WebAssembly builds of the lab print exactly the same as raftly-lab, which g++ builds.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { compileEngine, runCommand, type CommandResult } from "../../src/api/engine/wasi";
import { INCIDENTS, inRepository, raftlyLab, raftlySim, runProgram } from "./programs";

const load = (path: string) => compileEngine(readFileSync(inRepository(path)));
const committed = await load("lab/engine/lab.wasm.gz");
const fresh = await load("build/engine/lab.wasm.gz");

const hashed = ({ output, ...rest }: CommandResult) => ({
  ...rest,
  output: createHash("sha256").update(output).digest("hex"),
});

// Runs a lab command in the g++, clang and WebAssembly builds, and expects identical results. Returns that result.
async function expectSameResults(args: string[], input = ""): Promise<CommandResult> {
  const result = raftlyLab(args, input);
  const expected = hashed(result);
  expect(hashed(runProgram("build/engine/clang/engine", args, input)), "clang differs from g++").toEqual(expected);
  await expect(runCommand(fresh, { args, input }).then(hashed), "WebAssembly differs from g++").resolves.toEqual(
    expected,
  );
  const outdated = "lab/engine/lab.wasm.gz is out of date: run `make engine` and commit the result";
  await expect(runCommand(committed, { args, input }).then(hashed), outdated).resolves.toEqual(expected);
  return result;
}

const experiment = (fields: object) =>
  JSON.stringify({ format: 1, nodes: 3, seed: 1, duration_ms: 1000, actions: [], ...fields });

describe("g++, clang and WebAssembly print the same", () => {
  it("catalogue and protections", async () => {
    expect(INCIDENTS.length).toBeGreaterThan(20);
    await expectSameResults(["catalogue"]);
    await expectSameResults(["protections"]);
  });

  it.each(INCIDENTS)("story and traces for $name, with and without its protection", async ({ document }) => {
    const { output } = await expectSameResults(["story"], JSON.stringify(document));
    expect(JSON.parse(output)).toMatchObject({ on: { trace: { format: 1 } }, off: { trace: { format: 1 } } });
  });

  it.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])("story and trace for seed %i of the simulator", async (seed) => {
    const { exitCode } = await expectSameResults(["story"], raftlySim(["--seed", `${seed}`, "--experiment"]).output);
    expect(exitCode).toBeLessThan(2);
  });

  it("smallest experiment", async () => {
    const { experiment: full, compare } = INCIDENTS.find(({ name }) => name === "ack-before-quorum")!.document;
    const { errors } = await expectSameResults(["shrink"], JSON.stringify({ ...full, off: compare }));
    expect(errors).toContain("is still violated");
  });

  it.each(["", "election_restriction", "check_quorum,evaluate_conditions_on_apply"])(
    "results of seeds as raftly-sim, without the protections '%s'",
    async (off) => {
      const { output } = await expectSameResults(["seeds", "1-4", off]);
      const simulator = raftlySim(["--seeds", "1-4", "--hashes", ...(off ? ["--without", off] : [])]).output;
      const lines = output.trim().split("\n");
      expect(lines).toHaveLength(4);
      for (const { seed, hash, events, passed } of lines.map((line) => JSON.parse(line))) {
        expect(simulator).toContain(`seed ${seed}: hash ${hash} of ${events} events`);
        expect(simulator.includes(`FAILED seed ${seed} `)).toBe(!passed);
      }
    },
  );

  it("smallest version of a failing seed, and its story", async () => {
    const seeds = raftlyLab(["seeds", "1-10", "deduplication"]).output.trim().split("\n");
    const failing = seeds.map((line) => JSON.parse(line)).find(({ passed }) => !passed);
    const { output } = await expectSameResults(["shrink"], JSON.stringify(failing.experiment));
    await expect(expectSameResults(["story"], output)).resolves.toMatchObject({ exitCode: 1 });
  });

  it("story for text outside of ASCII and numbers beyond 32 bits", async () => {
    const actions = [{ at_ms: 600.001, do: "add", node: "leader", key: "n", number: 2 ** 33, retries: 2 }];
    const title = "Größe 🛶".repeat(10);
    const input = `{"title": "${title}", "experiment": ${experiment({ seed: 2 ** 40 + 1, actions })}}`;
    const { output } = await expectSameResults(["story"], input);
    expect(output).toContain(title);
  });

  it.each([
    ["an empty document", ""],
    ["text that is not JSON", "raft"],
    ["a truncated document", experiment({}).slice(0, -5)],
    ["an unpaired surrogate", '{"title": "\\ud800"}'],
    ["a repeated field", '{"format": 1, "format": 1}'],
    ["deep nesting", "[".repeat(100_000)],
    ["a number that is too large for a double", '{"format": 1e999}'],
    ["a list instead of an object", "[]"],
    ["an unknown format", experiment({ format: 9 })],
    ["a field of the wrong type", experiment({ nodes: "three" })],
    ["a count that is valid only modulo 2^32", experiment({ entries_per_append: 2 ** 32 + 1 })],
    ["an unknown field", experiment({ colour: "red" })],
    ["an unknown protection", experiment({ off: ["luck"] })],
    ["an unknown action", experiment({ actions: [{ at_ms: 1, do: "dance" }] })],
    ["an unknown node", experiment({ actions: [{ at_ms: 1, do: "crash", node: "n9" }] })],
    ["a document of 5 MiB", experiment({}) + " ".repeat(5 << 20)],
  ])("error for %s", async (_, input) => {
    for (const command of ["run", "story"]) {
      await expect(expectSameResults([command], input)).resolves.toMatchObject({ exitCode: 2, output: "" });
    }
  });
});

describe("the module", () => {
  it("reports its progress, and prints the same story as without progress", async () => {
    const input = JSON.stringify(INCIDENTS[0]!.document);
    const progress: number[] = [];
    const result = await runCommand(committed, { args: ["story", "--progress"], input }, (done) => progress.push(done));
    expect(hashed(result)).toEqual(hashed(raftlyLab(["story"], input)));
    expect(progress).toEqual([...progress].sort((a, b) => a - b));
    expect([progress[0], progress.at(-1)]).toEqual([0, 0.99]);
  });

  it("exits with code 3 when it needs more than 512 MiB", async () => {
    const result = await runCommand(committed, { args: ["run"], input: " ".repeat(300 << 20) });
    expect(result).toMatchObject({ exitCode: 3, errors: expect.stringContaining("needs more memory") });
  });
});

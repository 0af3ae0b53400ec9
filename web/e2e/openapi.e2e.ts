// Validates openapi.yaml, generates a TypeScript client from it, and uses that client with a real server.
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { createConfig, lintFromString } from "@redocly/openapi-core";
import openapiTS, { astToString } from "openapi-typescript";
import { expect, it, onTestFinished } from "vitest";
import { TestCluster } from "./support/cluster";

const SPEC = readFileSync(new URL("../../server/api/openapi.yaml", import.meta.url), "utf8");
const MODULES = new URL("../node_modules", import.meta.url).pathname;
const RULES = [
  "struct",
  "no-unresolved-refs",
  "no-identical-paths",
  "no-enum-type-mismatch",
  "no-invalid-media-type-examples",
  "no-invalid-parameter-examples",
  "operation-operationId",
  "operation-operationId-unique",
  "operation-parameters-unique",
  "path-parameters-defined",
  "security-defined",
];

const PROGRAM = `
  import createClient from "openapi-fetch";
  import type { paths } from "./api.js";

  const client = createClient<paths>({ baseUrl: "BASE_URL" });
  const path = { key: "a/b" };
  const put = await client.PUT("/keys/{key}", { params: { path }, body: { value: "1" } });
  const header = { "If-None-Match": put.response.headers.get("ETag")! };
  const unchanged = await client.GET("/keys/{key}", { params: { path, header } });
  await client.POST("/api/txn", { body: { then: [{ op: "add", key: "a/b", by: 41 }] } });
  const list = await client.GET("/keys", { params: { query: { prefix: "a/" } } });
  // @ts-expect-error: the generated types require a string.
  const wrong = await client.PUT("/keys/{key}", { params: { path }, body: { value: 1 } });
  console.log([unchanged.response.status, list.data?.keys[0].value, wrong.response.status].join(" "));
`;

async function problemsOf(source: string): Promise<string[]> {
  const config = await createConfig({ rules: Object.fromEntries(RULES.map((rule) => [rule, "error" as const])) });
  return (await lintFromString({ source, config })).map(
    ({ message, location }) => `${location[0]?.pointer}: ${message}`,
  );
}

it("openapi.yaml passes a validator that rejects duplicate and unknown keys", async () => {
  await expect(problemsOf(SPEC)).resolves.toEqual([]);
  await expect(problemsOf(SPEC.replace("summary:", "sumary:"))).resolves.toHaveLength(1);
  await expect(problemsOf(SPEC.replace("'401':", "'429':"))).rejects.toThrow("duplicated mapping key");
});

it("every integer has 64 bits, because generated Go and Java clients would otherwise assume 32", () => {
  expect(SPEC.match(/.*type: integer(?!,?\s+format: int64).*/g)).toBeNull();
});

it("a generated client compiles, writes and reads", async () => {
  const cluster = await TestCluster.start(["node1"]);
  onTestFinished(() => cluster.stop());
  // The program is placed inside node_modules, so that it can import the packages there.
  const cwd = mkdtempSync(join(MODULES, ".client-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, "api.ts"), astToString(await openapiTS(SPEC)));
  writeFileSync(join(cwd, "main.mts"), PROGRAM.replace("BASE_URL", cluster.url()));
  const node = (...words: string[]) => promisify(execFile)(process.execPath, words, { cwd });
  await node(join(MODULES, "typescript/bin/tsc"), "--strict", "--skipLibCheck", "--module", "nodenext", "main.mts");
  await expect(node("main.mjs")).resolves.toHaveProperty("stdout", "304 42 400\n");
});

// Checks the layers that README.md describes: a file may import only from its own layer or lower ones, and no feature
// may import from another.
import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";

const SOURCE = new URL("./", import.meta.url).pathname;
const LAYERS = ["api", "state", "scenarios", "components", "features", "app"];

const files = readdirSync(SOURCE, { recursive: true, encoding: "utf8" }).filter(
  (name) => /\.tsx?$/.test(name) && !/\.test\.|^test\/|^(main|lab)\.tsx$/.test(name),
);
const importsOf = (file: string) =>
  [...readFileSync(SOURCE + file, "utf8").matchAll(/(?:from |import\()"@\/([^"]+)"/g)].map(([, path]) => path!);
const layerOf = (path: string) => LAYERS.indexOf(path.split("/")[0]!);
const featureOf = (path: string) => (path.startsWith("features/") ? path.split("/")[1] : undefined);

it("finds the files", () => expect(files.length).toBeGreaterThan(50));

it("no file imports from a layer above its own", () => {
  const wrong = files.flatMap((file) =>
    importsOf(file)
      .filter((path) => layerOf(path) > layerOf(file))
      .map((path) => `${file}: ${path}`),
  );
  expect(wrong).toEqual([]);
});

it("no feature imports another", () => {
  const others = (file: string) =>
    importsOf(file).filter((path) => featureOf(path) && featureOf(path) !== featureOf(file));
  const wrong = files.filter(featureOf).flatMap((file) => others(file).map((path) => `${file}: ${path}`));
  expect(wrong).toEqual([]);
});

it("no component of a feature turns an error into a message itself, because useAction tells the outcomes apart", () => {
  const components = files.filter((file) => /^features\/(?!lab\/).*\.tsx$/.test(file));
  expect(components.filter((file) => importsOf(file).includes("api/request"))).toEqual([]);
});

it("files import each other by their path from src, not by relative paths", () => {
  expect(files.filter((file) => /(from |import\()"\./.test(readFileSync(SOURCE + file, "utf8")))).toEqual([]);
});

it("there are no import cycles", () => {
  const cycles: string[] = [];
  const done = new Set<string>();
  const visit = (file: string, importers: string[]) => {
    if (done.has(file)) return;
    const first = importers.indexOf(file);
    if (first >= 0) {
      cycles.push([...importers.slice(first), file].join(" > "));
      return;
    }
    for (const path of importsOf(file)) {
      const imported = files.find((name) => name.replace(/(\/index)?\.tsx?$/, "") === path);
      if (imported) visit(imported, [...importers, file]);
    }
    done.add(file);
  };
  for (const file of files) visit(file, []);
  expect(cycles).toEqual([]);
});

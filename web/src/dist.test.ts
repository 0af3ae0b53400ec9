// Checks the build that is committed in web/dist.
import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";

const DIST = new URL("../dist/", import.meta.url);
const assets = readdirSync(new URL("assets/", DIST));
const read = (name: string) => readFileSync(new URL(name, DIST), "utf8");
const find = (page: string, end: string) =>
  assets.find((name) => name.replace(/[0-9a-f]{8}/, "#") === `${page}-#${end}`)!;
const PAGES = [
  { page: "dashboard", html: "index.html" },
  { page: "lab", html: "lab.html" },
];

// The "lazy script" holds the dashboard tabs that are loaded after the rest of the page (app/lazyTabs.ts). The
// scripts page-*.js hold the lab's lazily loaded pages (features/lab/pages.ts).
it("has one script and one style sheet per page, one lazy script and the lab's engine, all named by their content", () => {
  const names = assets.map((name) => name.replace(/[0-9a-f]{8}/, "#"));
  expect(names.filter((name) => !/^page-\w+-#\.js$/.test(name)).sort()).toEqual([
    "dashboard-#.css",
    "dashboard-#.js",
    "dashboard-tabs-#.js",
    "engine-#.js",
    "engine-#.wasm.gz",
    "lab-#.css",
    "lab-#.js",
  ]);
});

it.each(PAGES)("the $page works with a policy that forbids inline scripts", ({ page, html }) => {
  const script = find(page, ".js");
  expect(read(html).match(/<script[^>]*>/g)).toEqual([`<script type="module" crossorigin src="./assets/${script}">`]);
  expect(read(html)).not.toMatch(/ on\w+=| style=/);
});

it.each(PAGES)("the $page requests nothing from other servers", ({ page, html }) => {
  const addresses =
    [read(html), read(`assets/${find(page, ".css")}`)].join("").match(/(?:https?:)?\/\/[^\s"')]+/g) ?? [];
  expect(addresses.filter((address) => !address.startsWith("https://tailwindcss.com"))).toEqual([]);
});

// Used by `web.sh site`: writes the lab (web/dist) and the documentation (build/docs) to build/site as static files.
// SITE_URL is the site's future address. It is optional, but most chat programs show no preview pictures without it.
// REPOSITORY_URL is optional too: with it, the pages link to the source code.
import { createHash } from "node:crypto";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";
import { preview, runnerImport } from "vite";
import { describePages, PREVIEW, renderPage, renderSitemap } from "./pages.mjs";

const inRepository = (path) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const [dist, site] = [inRepository("web/dist"), inRepository("build/site")];
const siteUrl = (process.env.SITE_URL ?? "").replace(/(?<=[^/])$/, "/");
const repositoryUrl = process.env.REPOSITORY_URL ?? "";

function write(path, content) {
  mkdirSync(dirname(join(site, path)), { recursive: true });
  writeFileSync(join(site, path), content);
}

async function importSource(path) {
  const alias = { "@": inRepository("web/src"), "@lab": inRepository("lab"), "@chaos": inRepository("chaos") };
  return (await runnerImport(inRepository(`web/src/${path}`), { resolve: { alias } })).module;
}

async function readCatalogue(engine) {
  const wasi = await importSource("api/engine/wasi.ts");
  const module = await wasi.compileEngine(readFileSync(join(dist, engine)));
  return JSON.parse((await wasi.runCommand(module, { args: ["catalogue"], input: "" })).output);
}

// A preview picture is a screenshot of its page, opened with the fragment `previewAt`.
async function takePreviews(pages) {
  const server = await preview({ configFile: false, build: { outDir: site }, preview: { host: "127.0.0.1", port: 0 } });
  const browser = await chromium.launch({ executablePath: process.env.RAFTLY_CHROMIUM });
  const page = await browser.newPage({ viewport: PREVIEW, serviceWorkers: "block", reducedMotion: "reduce" });
  page.setDefaultTimeout(120_000);
  for (const { path, previewAt } of pages.filter(({ previewAt }) => previewAt !== undefined)) {
    await page.goto(server.resolvedUrls.local[0] + path + previewAt);
    // A preview is small, so the picture of an incident takes the room of the sidebar and of the description.
    await page.addStyleTag({ content: "aside, article > p:not([role=alert]) { display: none !important }" });
    await page.locator("main [role=img], [role=alert]").first().waitFor();
    const [problem] = await page.getByRole("alert").allTextContents();
    if (problem) throw new Error(`The lab cannot show the page ${path}: ${problem}`);
    await page.screenshot({ path: join(site, path, "preview.png") });
  }
  await Promise.all([browser.close(), server.close()]);
}

for (const name of ["SITE_URL", "REPOSITORY_URL"]) {
  if (!process.env[name] || /^https?:\/\//.test(process.env[name])) continue;
  console.error(`${name} must begin with https:// or http://, but it is ${process.env[name]}`);
  process.exit(2);
}

const assets = readdirSync(join(dist, "assets")).filter((name) => /^(lab|page|engine)-/.test(name));
const files = ["favicon.svg", ...assets.map((name) => `assets/${name}`)];
const engine = files.find((name) => name.endsWith(".wasm.gz"));
const labHtml = readFileSync(join(dist, "lab.html"), "utf8");
const incidents = await readCatalogue(engine);
const { NOTES, PAGES } = await importSource("features/lab/pages.ts");
const { LESSONS } = await importSource("features/lab/lessons/lessons.ts");
const pages = describePages(incidents, LESSONS, [...PAGES, NOTES]);

rmSync(site, { recursive: true, force: true });
cpSync(inRepository("build/docs"), join(site, "manual"), { recursive: true });
for (const file of files) write(file, readFileSync(join(dist, file)));
for (const page of pages) write(`${page.path}index.html`, renderPage(page, labHtml, engine, siteUrl, repositoryUrl));
if (siteUrl) write("sitemap.xml", renderSitemap(pages, siteUrl));

const version = createHash("sha256").update(files.join()).digest("hex").slice(0, 8);
const constants = `const VERSION = "${version}";\nconst ASSETS = ${JSON.stringify(files)};\n\n`;
write("offline.js", constants + readFileSync(inRepository("web/site/offline.js"), "utf8"));

await takePreviews(pages);
console.log("The site is in build/site. To open it at http://localhost:8080/, run:");
console.log("  python3 -m http.server --bind 127.0.0.1 --directory build/site 8080");

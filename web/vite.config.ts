import { readFileSync } from "node:fs";
import { join } from "node:path/posix";
import tailwindcss from "@tailwindcss/vite";
import react from "@vitejs/plugin-react";
import { Marked } from "marked";
import type { Plugin } from "vite";
import { defineConfig } from "vitest/config";

// The node to which the development server proxies API requests. Usage: RAFTLY=http://localhost:8001 npm run dev
const server = process.env["RAFTLY"] ?? "http://localhost:8001";

// Makes a copy of the page /lab for URLs of the form /lab/NAME. These are one level deeper, so the copy's relative
// links begin with "../" instead of "./".
const nestedLabPage: Plugin = {
  name: "nested-lab-page",
  enforce: "post",
  generateBundle(_, { "lab.html": page }) {
    if (page?.type !== "asset") return;
    this.emitFile({
      type: "asset",
      fileName: "lab/index.html",
      source: String(page.source).replaceAll('="./', '="../'),
    });
  },
};

// Turns an imported Markdown file into HTML. A server does not contain the other files of the repository, so a link to
// one of them becomes its path.
const marked = new Marked({
  renderer: {
    heading: ({ text, depth }) => `<h${depth} id="${text.toLowerCase().replace(/\W+/g, "-")}">${text}</h${depth}>`,
    link: ({ href, text }) => !/^(https?:|#)/.test(href) && `${text} (<code>${join("docs", href)}</code>)`,
  },
});
const markdown: Plugin = {
  name: "markdown",
  transform: (text, path) => (path.endsWith(".md") ? `export default ${JSON.stringify(marked.parse(text))};` : null),
};

const here = (path: string) => new URL(path, import.meta.url).pathname;

// Appends the notices of third parties to the main script of a page. There they reach every copy of the page, even a
// saved one. The build fails if it bundles a package that has no notice.
const notices = readFileSync(here("../THIRD_PARTY_NOTICES"), "utf8");
const thirdPartyNotices: Plugin = {
  name: "third-party-notices",
  footer: ({ isEntry }) => (isEntry ? `/*!\n${notices}*/` : ""),
  moduleParsed({ id }) {
    const name = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(id)?.[1];
    if (name && !new RegExp(`^(.*, )?${name}[,:]`, "m").test(notices))
      this.error(`Add ${name} to THIRD_PARTY_NOTICES.`);
  },
};

// The dashboard and the lab are built separately (`--mode lab`), so that dashboard users do not download the lab's
// code. Some dashboard tabs and some pages of the lab go into further scripts, which are loaded lazily.
export default defineConfig(({ mode }) => ({
  // Links are relative, so that a reverse proxy can serve the pages under a path prefix.
  base: "./",
  plugins: [react(), tailwindcss(), nestedLabPage, markdown, thirdPartyNotices],
  resolve: {
    alias: { "@": here("src"), "@lab": here("../lab"), "@chaos": here("../chaos"), "@docs": here("../docs") },
  },
  // server/api/assets.cc and lab/cli/page.cc recognize the lab's worker and its module by the prefix "engine-".
  worker: { rollupOptions: { output: { entryFileNames: "assets/engine-[hash].js", hashCharacters: "hex" } } },
  build: {
    // `npm run build` writes the dashboard and then the lab to one directory, so the lab's build must not empty it.
    emptyOutDir: mode !== "lab",
    rollupOptions: {
      input: mode === "lab" ? "lab.html" : "index.html",
      output: {
        // File names contain a content hash, because the server lets browsers cache assets/ forever.
        entryFileNames: `assets/${mode === "lab" ? "lab" : "dashboard"}-[hash].js`,
        assetFileNames: ({ names }) => {
          if (names.includes("lab.wasm.gz")) return "assets/engine-[hash].wasm.gz";
          return `assets/${mode === "lab" ? "lab" : "dashboard"}-[hash][extname]`;
        },
        hashCharacters: "hex",
        // lab/cli/page.cc takes the only script with the prefix "lab-" for a saved page, so lazy scripts need another one.
        chunkFileNames: mode === "lab" ? "assets/page-[name]-[hash].js" : "assets/dashboard-tabs-[hash].js",
      },
    },
    cssCodeSplit: mode !== "lab",
    modulePreload: false,
    target: "es2022",
  },
  server: {
    fs: { allow: [here("."), here("../lab"), here("../chaos/story"), here("../docs")] },
    proxy: Object.fromEntries(["/api", "/keys", "/status"].map((path) => [path, server])),
  },
  test: {
    restoreMocks: true,
    unstubGlobals: true,
    setupFiles: ["src/test/webCrypto.ts"],
    // jsdom is slow to set up, so by default only component tests (*.test.tsx) use it.
    projects: [
      { extends: true, test: { name: "logic", environment: "node", include: ["src/**/*.test.ts"] } },
      {
        extends: true,
        test: { name: "page", environment: "jsdom", include: ["src/**/*.test.tsx"], setupFiles: ["src/test/setup.ts"] },
      },
    ],
  },
}));

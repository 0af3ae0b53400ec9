// Reads and writes saved pages: single HTML files that contain the lab, its engine and one experiment. lab/cli/page.cc
// fills in the same template for raftly-lab and raftly-sim.
import template from "@chaos/story/page.html?raw";
import { getEngineFile, getSource, savedPart } from "@/api/engine/files";
import { isSameDocument, type LabDocument } from "@/api/lab";
import type { Report, Story } from "@/api/story";

// An HTML file from raftly-lab or raftly-sim also contains the simulation's result (`story`). Simulating again could
// give another result, because the embedded engine may be older than those programs, for example during development.
const saved = JSON.parse(savedPart("data") ?? "{}") as { document?: LabDocument; story?: Story; report?: Report };

export const savedDocument = saved.story?.document ?? saved.document;
// Only the page of a user's application has a report. Such a page contains no engine.
export const savedReport = saved.report;

// Returns the simulation result that is stored in this HTML file, if that result was computed from `document`.
export function findSavedStory(document: LabDocument): Story | undefined {
  return isSameDocument(document, saved.story?.document) ? saved.story : undefined;
}

// Escapes the two character sequences that can change where an HTML parser ends a <script> element.
const withinScript = (code: string) => code.replace(/<(?=\/script|!--)/g, "\\x3c");

const toBase64 = (bytes: Uint8Array) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));

export async function savePage(document: LabDocument): Promise<Blob> {
  const story = findSavedStory(document);
  const parts: Record<string, string> = {
    title: (document.title || "Raftly lab").replaceAll("&", "&amp;").replaceAll("<", "&lt;"),
    data: JSON.stringify(story ? { story } : { document }).replaceAll("<", "\\u003c"),
    style: await getSource("style"),
    script: withinScript(await getSource("script")),
    worker: withinScript(await getSource("worker")),
    engine: toBase64(await getEngineFile()),
  };
  return new Blob([template.replace(/\{\{(\w+)\}\}/g, (_, name: string) => parts[name]!)], { type: "text/html" });
}

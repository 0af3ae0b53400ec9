// Provides the files of the lab. A saved page contains them; any other page of the lab downloads them.
import engineUrl from "@lab/engine/lab.wasm.gz?url";
import type { Bytes } from "@/api/engine/wasi";
import workerUrl from "@/api/engine/worker?worker&url";

// Returns the text of an element of a saved page (chaos/story/page.html), or undefined if the current page is
// not a saved one.
export function savedPart(name: "data" | "engine" | "script" | "style" | "worker"): string | undefined {
  return globalThis.document?.getElementById(`saved-${name}`)?.textContent ?? undefined;
}

// Avoids Response.blob(), which sometimes fails in Chromium after many page loads.
async function download(url: string): Promise<Bytes> {
  try {
    const response = await fetch(url);
    if (response.ok) return new Uint8Array(await response.arrayBuffer());
  } catch {
    // A network error gets the same message as an HTTP error.
  }
  throw new Error(`Cannot download ${url}. Check your connection, and reload the page.`);
}

const fromBase64 = (text: string) => Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0));

let engine: Bytes | undefined;

export async function getEngineFile(): Promise<Bytes> {
  const saved = savedPart("engine");
  return (engine ??= saved ? fromBase64(saved) : await download(engineUrl));
}

// Returns the lab's script, its style sheet, or the script of its worker.
export async function getSource(name: "script" | "style" | "worker"): Promise<string> {
  const style = document.querySelector<HTMLLinkElement>('link[rel="stylesheet"]')?.href ?? "";
  const url = { script: import.meta.url, style, worker: workerUrl }[name];
  return savedPart(name) ?? new TextDecoder().decode(await download(url));
}

let savedWorkerUrl: string | undefined;

export function startWorker(): Worker {
  const saved = savedPart("worker");
  if (saved) savedWorkerUrl ??= URL.createObjectURL(new Blob([saved], { type: "text/javascript" }));
  // Vite's development server provides workers only as modules, but Chromium runs no module workers in local files.
  return new Worker(savedWorkerUrl ?? workerUrl, { type: import.meta.env.DEV ? "module" : "classic" });
}

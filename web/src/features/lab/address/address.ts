// Converts between the state of the lab's page and its URL, for example /lab/figure-8#view=diagram&step=4. The
// parameter `doc` holds an experiment that the user has edited. The path normally names the incident. A lab that was
// saved as an HTML file cannot change its path, so it uses the parameter `incident` instead.
import type { LabDocument } from "@/api/lab";
import { compress, decompress } from "@/features/lab/address/link";
import { asDocument } from "@/features/lab/document";

const VIEWS = ["story", "diagram", "lecture", "embed"] as const;
export type ViewName = (typeof VIEWS)[number];

// Takes the place of an incident's name in the URL when users build their own experiment.
export const FREE = "free";

export interface Address {
  incident?: string | undefined;
  // An edited or custom experiment. If set, the lab runs it instead of the incident's original experiment.
  document?: LabDocument | undefined;
  // Whether the URL contains an experiment that cannot be decoded.
  damaged?: boolean;
  view: ViewName;
  // The selected step, as an index into `Story.rows`. The URL counts steps from 1, and this field counts them from 0.
  row?: number | undefined;
}

// Calls `notify` whenever the fragment of the URL changes. Returns a function that ends these calls.
export function onFragmentChange(notify: () => void): () => void {
  addEventListener("hashchange", notify);
  return () => removeEventListener("hashchange", notify);
}

// Returns NAME for the path /lab/NAME. `labPath` is the path of the lab's main page, or undefined in a saved file.
export function nameInPath(url: URL, labPath: string | undefined): string | undefined {
  const name = labPath === undefined ? undefined : url.pathname.slice(labPath.length).split("/")[1];
  return name?.replace(/^index\.html$/, "") || undefined;
}

export async function parseAddress(url: URL, labPath: string | undefined): Promise<Address> {
  const parameters = new URLSearchParams(url.hash.slice(1));
  const step = Number(parameters.get("step"));
  const address: Address = {
    incident: parameters.get("incident") || nameInPath(url, labPath),
    view: VIEWS.find((view) => view === parameters.get("view")) ?? "story",
    row: Number.isInteger(step) && step > 0 ? step - 1 : undefined,
  };
  const encoded = parameters.get("doc");
  if (encoded === null) return address;
  try {
    return { ...address, document: asDocument(JSON.parse(await decompress(encoded))) };
  } catch {
    return { ...address, damaged: true };
  }
}

// Returns the path and the fragment of a URL. If `labPath` is undefined, as in a saved file, the URL has no path.
export async function formatAddress(address: Address, labPath: string | undefined): Promise<string> {
  const { incident, document, view, row } = address;
  const parameters = new URLSearchParams();
  // Only a plain name goes into the path. A name such as "../api/x" from a crafted link would lead out of the lab.
  const inPath = labPath !== undefined && /^[\w-]+$/.test(incident ?? "");
  if (incident && !inPath) parameters.set("incident", incident);
  // A URL with neither a name nor a parameter would open the lab's front page.
  if (view !== "story" || (!incident && !document)) parameters.set("view", view);
  if (row !== undefined) parameters.set("step", String(row + 1));
  if (document) parameters.set("doc", await compress(JSON.stringify(document)));
  const fragment = parameters.toString();
  if (labPath === undefined) return `#${fragment}`;
  return labPath + (inPath ? `/${incident}` : "") + (fragment && `#${fragment}`);
}

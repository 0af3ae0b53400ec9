// Converts between the state of the lab's page and its URL, for example /lab/figure-8#view=diagram&step=4.
// The fragment's parameter `doc` holds a changed document. A saved file has no paths, so it uses the parameter
// `incident` to name an incident.
import type { LabDocument } from "@/api/lab";
import { asDocument } from "@/features/lab/document";
import { compress, decompress } from "@/features/lab/link";

const VIEWS = ["story", "diagram", "lecture", "embed"] as const;
export type ViewName = (typeof VIEWS)[number];

// The name that stands for an experiment without an incident.
export const FREE = "free";

export interface Address {
  incident?: string | undefined;
  // A document that replaces the incident's own document.
  document?: LabDocument | undefined;
  // Whether the URL contains a document that cannot be read.
  damaged?: boolean;
  view: ViewName;
  // The selected row of the story. The URL counts rows from 1, and this field counts them from 0.
  row?: number | undefined;
}

// `labPath` is the path of the lab's main page, or undefined in a saved file.
export async function parseAddress(url: URL, labPath: string | undefined): Promise<Address> {
  const parameters = new URLSearchParams(url.hash.slice(1));
  const inPath = labPath === undefined ? undefined : url.pathname.slice(labPath.length).split("/")[1];
  const step = Number(parameters.get("step"));
  const address: Address = {
    incident: parameters.get("incident") || inPath?.replace(/^index\.html$/, "") || undefined,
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
  if (view !== "story") parameters.set("view", view);
  if (row !== undefined) parameters.set("step", String(row + 1));
  if (document) parameters.set("doc", await compress(JSON.stringify(document)));
  const fragment = parameters.toString();
  if (labPath === undefined) return `#${fragment}`;
  return labPath + (inPath ? `/${incident}` : "") + (fragment && `#${fragment}`);
}

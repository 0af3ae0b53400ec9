// Creates, checks and formats lab documents. A document is an experiment together with its title and explanations.
import type { LabDocument } from "@/api/lab";

export const FREE_LAB: LabDocument = {
  compare: [],
  experiment: { format: 1, nodes: 3, seed: 1, duration_ms: 3000, off: [], actions: [] },
};

// Returns an experiment with random clients and faults, which the simulator generates from the seed `swarm`.
export const randomDocument = (swarm: number): LabDocument => ({
  compare: [],
  experiment: { ...FREE_LAB.experiment, duration_ms: 5000, swarm },
});

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null;
const isText = (value: unknown) => typeof value === "string";
const isListOf = (value: unknown, isItem: (item: unknown) => boolean) => Array.isArray(value) && value.every(isItem);

const isQuestion = (value: unknown) =>
  isObject(value) &&
  isText(value["text"]) &&
  isListOf(value["choices"], isText) &&
  isListOf(value["feedback"] ?? [], isText);
const isScreen = (value: unknown) =>
  isObject(value) &&
  isText(value["text"]) &&
  isText(value["step"]) &&
  (!("question" in value) || isQuestion(value["question"]));

// Checks that JSON from a link has the field types that the page relies on, and throws otherwise. Fills in default
// values. The engine checks later whether the experiment itself is valid.
export function asDocument(value: unknown): LabDocument {
  if (!isObject(value) || !isObject(value["experiment"])) throw new Error("the document has no experiment");
  const experiment: Record<string, unknown> = { off: [], ...value["experiment"] };
  const document: Record<string, unknown> = { compare: [], ...value, experiment };
  const wellFormed =
    isText(document["title"] ?? "") &&
    isListOf(document["compare"], isText) &&
    isListOf(document["screens"] ?? [], isScreen) &&
    isListOf(experiment["off"], isText) &&
    isListOf(experiment["actions"], (action) => isObject(action) && isText(action["do"]));
  if (!wellFormed) throw new Error("a field of the document has the wrong type");
  return document as unknown as LabDocument;
}

export const titleOf = ({ title, experiment: { swarm } }: LabDocument): string =>
  title || (swarm === undefined ? "Your own experiment" : `Random faults from seed ${swarm}`);

// Formats a document as JSON. Each action and each explanatory sentence gets one line.
export function formatDocument(document: LabDocument): string {
  const format = (value: unknown, indent: string): string => {
    const inner = `${indent}  `;
    if (Array.isArray(value) && value.some(isObject)) {
      return `[\n${value.map((item) => inner + JSON.stringify(item)).join(",\n")}\n${indent}]`;
    }
    if (Array.isArray(value) || !isObject(value)) return JSON.stringify(value);
    const fields = Object.entries(value).map(
      ([name, field]) => `${inner}${JSON.stringify(name)}: ${format(field, inner)}`,
    );
    return `{\n${fields.join(",\n")}\n${indent}}`;
  };
  return format(document, "");
}

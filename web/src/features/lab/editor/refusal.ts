// The engine decides whether a document is valid, and describes an error by its place in the JSON. A user who has filled
// in a form or opened a link has not seen that JSON, so these functions name the field as the forms do.
import { parseDocument, type RunOptions } from "@/api/engine";
import type { LabDocument } from "@/api/lab";
import { ACTION_KINDS } from "@/features/lab/editor/actionKinds";
import { messageOf } from "@/features/lab/tasks/useTask";

export const LABELS: Record<string, string> = {
  nodes: "Nodes",
  spares: "Spare nodes",
  seed: "Seed",
  swarm: "Seed",
  duration_ms: "Duration (ms)",
  at_ms: "Time (ms)",
};

// Rewrites a message such as: field "experiment.spares" must be from 0 to 2 (line 1, column 1469).
export function explainRefusal(message: string, { experiment }: LabDocument): string {
  const [, path, reason] = /^field "(?:experiment\.)?(\S+)" (.*) \(line \d+, column \d+\)$/s.exec(message) ?? [];
  if (!path) return message;
  const [, index, name] = /^actions\[(\d+)\]\.?(\w*)/.exec(path) ?? [];
  const action = experiment.actions[Number(index)];
  if (!action) return `“${LABELS[path] ?? path}” ${reason}.`;
  const kind = ACTION_KINDS.get(action.do);
  const label = name && (kind?.fields.find((field) => field.name === name)?.label ?? LABELS[name] ?? name);
  return `${label && `“${label}” of `}the action “${kind?.label ?? action.do}” at ${action.at_ms} ms ${reason}.`;
}

// Returns `document` if the engine accepts it.
export async function checked(document: LabDocument, options: RunOptions): Promise<LabDocument> {
  try {
    await parseDocument(JSON.stringify(document), options);
    return document;
  } catch (error) {
    throw new Error(explainRefusal(messageOf(error), document));
  }
}

import type { Vocabulary } from "@/features/lab/lessons/course";

// Rewrites a sentence of the lab's narrator in the words of the lessons, which speak of "servers" and "the shop".
export function plainWords(text: string, knows: Vocabulary): string {
  const told = knows.disks ? text : text.replace(/\bloses power\b/g, "crashes").replace(/\blose power\b/g, "crash");
  return (knows.terms ? told : told.replace(/ (of|in|for) term \d+/g, ""))
    .replace(/\bClient \d+/g, "The shop")
    .replace(/\b(client \d+|the client)\b/g, "the shop")
    .replace("No guarantee is violated", "Nothing goes wrong")
    .replace(/\bno client\b/g, "nobody")
    .replace(/\bclients get\b/g, "the shop gets")
    .replace(/\bnode(s?)\b/g, "server$1");
}

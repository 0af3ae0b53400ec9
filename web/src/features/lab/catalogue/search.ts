import type { Incident, Protection } from "@/api/lab";
import { rulesOf } from "@/features/lab/catalogue/catalogueOrder";

const normalized = (text: string) => text.toLowerCase().replace(/[-_\s]+/g, " ");

function textOf(incident: Incident, protections: Protection[]): string {
  const { name, title, headline, happened, rule, systems, paper, keywords, document } = incident;
  const sentences = document.screens?.map(({ text }) => text);
  const rules = [...document.compare, ...rulesOf(incident, protections)];
  return normalized(
    [name, title, headline, happened, rule, systems, paper, keywords, sentences, rules].flat().join("|"),
  );
}

// Returns the incidents whose texts contain every word of the query, and every phrase that it has in quotes. Case and
// hyphens do not matter.
export function search(incidents: Incident[], protections: Protection[], query: string): Incident[] {
  const parts = normalized(query).split(/["“”„]/);
  const terms = parts.flatMap((part, index) => (index % 2 === 1 ? part.trim() : part.split(" ")));
  return incidents.filter((incident) => {
    const text = textOf(incident, protections);
    return terms.every((term) => text.includes(term));
  });
}

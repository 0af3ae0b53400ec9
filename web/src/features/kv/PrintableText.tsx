import { partsOf } from "@/features/kv/escapes";

// Limits how much of a text is searched for invisible characters, because values can be very long.
const MAX_SCANNED_CHARS = 20_000;

// Shows text that may contain any characters. Invisible characters appear as escapes, and right-to-left text does not
// affect the text around it.
export function PrintableText({ text, lines = false }: { text: string; lines?: boolean }) {
  return (
    <bdi>
      {partsOf(text.slice(0, MAX_SCANNED_CHARS)).map((part, i) =>
        part.hidden ? (
          <span key={i} className="text-delayed">
            {lines ? part.text.replaceAll("\\n", "\\n\n") : part.text}
          </span>
        ) : (
          part.text
        ),
      )}
      {text.slice(MAX_SCANNED_CHARS)}
    </bdi>
  );
}

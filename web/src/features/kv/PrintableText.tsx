import { partsOf } from "@/features/kv/escapes";

// Limits how much of a text is searched for invisible characters, because values can be very long.
const MAX_SCANNED_CHARS = 20_000;

// Shows text that may contain any characters. Invisible characters appear as escapes, and right-to-left text does not
// affect the text around it. With `lines`, line breaks and tabs stay as they are, so that the text can be copied.
export function PrintableText({ text, lines = false }: { text: string; lines?: boolean }) {
  return (
    <bdi>
      {partsOf(text.slice(0, MAX_SCANNED_CHARS), lines).map((part, i) =>
        part.hidden ? (
          <span key={i} className="text-delayed">
            {part.text}
          </span>
        ) : (
          part.text
        ),
      )}
      {text.slice(MAX_SCANNED_CHARS)}
    </bdi>
  );
}

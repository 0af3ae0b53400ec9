import type { KeyEntry } from "@/api/keys";
import { BinaryValue } from "@/features/kv/BinaryValue";
import { PrintableText } from "@/features/kv/PrintableText";

// Shows a whole value with its line breaks and spaces, or offers it as a file if it is not text.
export function ValueView({ name, entry }: { name: string; entry: Pick<KeyEntry, "value" | "value_base64"> }) {
  if (entry.value_base64) return <BinaryValue name={name} base64={entry.value_base64} />;
  return (
    <pre
      tabIndex={0}
      aria-label="Stored value"
      className="max-h-48 overflow-y-auto font-mono break-all whitespace-pre-wrap"
    >
      {entry.value ? <PrintableText text={entry.value} lines /> : <i>empty value</i>}
    </pre>
  );
}

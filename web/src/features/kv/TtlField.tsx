import { TextField } from "@/components/TextField";
import { MAX_TTL_S, parseTtl } from "@/features/kv/ttl";

interface TtlFieldProps {
  text: string;
  onChange(text: string): void;
  hint?: string | undefined;
  readOnly?: boolean;
}

// A text field, because one for numbers reports a typing error as empty, which would make the key permanent.
export function TtlField({ text, onChange, hint = "empty: never expires", readOnly = false }: TtlFieldProps) {
  return (
    <div>
      <TextField label="Time to live (s)" text={text} onChange={onChange} hint={hint} readOnly={readOnly} />
      {Number.isNaN(parseTtl(text)) && (
        <p className="mt-1 text-xs text-down">Enter whole seconds, at most {MAX_TTL_S} (one year)</p>
      )}
    </div>
  );
}

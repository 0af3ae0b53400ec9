import type { KeyEntry } from "@/api/keys";
import { Button } from "@/components/Button";
import { ValueView } from "@/features/kv/ValueView";

interface ConflictBoxProps {
  // The key's current entry; null if the key does not exist.
  now: KeyEntry | null;
  // Label of the overwrite button; null hides the button. Defaults to "Overwrite version N" or "Create again".
  overwrite?: string | null;
  // Called when the user decides to overwrite the entry. `version` is its current version; 0 if the key does not exist.
  onOverwrite(version: number): void;
  onReload(): void;
}

// Shown after a write was rejected because the key had changed since the user saw it.
export function ConflictBox({ now, overwrite, onOverwrite, onReload }: ConflictBoxProps) {
  const label = overwrite === undefined ? (now ? `Overwrite version ${now.version}` : "Create again") : overwrite;
  return (
    <div role="alert" data-conflict className="space-y-2 rounded-md border border-candidate bg-panel px-2.5 py-2">
      {now ? (
        <>
          <p>
            <b className="text-candidate">Conflict.</b> Your change was not saved, because the key already had version{" "}
            {now.version}, with this value:
          </p>
          <ValueView name={now.key} entry={now} />
        </>
      ) : (
        <p>
          <b className="text-candidate">Conflict.</b> Your change was not saved, because the key no longer existed.
        </p>
      )}
      <div className="flex flex-wrap gap-2">
        {label !== null && (
          <Button variant="danger" onClick={() => onOverwrite(now?.version ?? 0)}>
            {label}
          </Button>
        )}
        <Button onClick={onReload}>Discard my change</Button>
      </div>
    </div>
  );
}

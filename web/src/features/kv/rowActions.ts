import type { KeyEntry } from "@/api/keys";
import type { KeyChange } from "@/api/watch";

// Callbacks that the key list passes to each of its rows.
export interface RowActions {
  toggle(key: string): void;
  // Opens the form for editing the entry; closes it if `entry` is undefined.
  edit(entry: KeyEntry | undefined): void;
  applyLocalChange(change: KeyChange): void;
  onDeleted(): void;
}

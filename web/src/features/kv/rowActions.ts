import type { KeyEntry } from "@/api/keys";
import type { KeyChange } from "@/api/watch";

// Callbacks that the key list passes to each of its rows.
export interface RowActions {
  toggle(key: string): void;
  // Opens the form for editing the key, starting from `entry`; closes it if `entry` is undefined.
  edit(key: string, entry: KeyEntry | undefined): void;
  applyLocalChange(change: KeyChange): void;
  onDeleted(): void;
}

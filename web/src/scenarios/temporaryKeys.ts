import { deleteKeys, putKey } from "@/api/keys";
import { getErrorMessage, type ApiResponse } from "@/api/request";
import { recordWrite } from "@/state/lanes";
import type { AppStore } from "@/state/state";

const TTL_MS = 60_000;

// The keys that one run of a scenario writes. They have a time to live, so the cluster deletes them even if the browser
// dies; a lease would count as a client. Their prefix is random, so they do not overwrite the keys of an application.
export class TemporaryKeys {
  readonly #prefix = `lab/${Math.random().toString(36).slice(2, 10)}/`;
  readonly #keys: string[] = [];

  constructor(
    private readonly store: AppStore,
    private readonly signal: AbortSignal,
  ) {}

  write(): Promise<ApiResponse<undefined>> {
    const { store, signal } = this;
    const number = this.#keys.length + 1;
    this.#keys.push(this.#prefix + number);
    return recordWrite(store.dispatch, putKey(this.#prefix + number, `v${number}`, { ttl_ms: TTL_MS, signal }));
  }

  // Deletes the keys. Returns a sentence for the user if that is not confirmed.
  async delete(): Promise<string | undefined> {
    try {
      if (this.#keys.length > 0) await deleteKeys(this.#keys);
      return undefined;
    } catch (error) {
      return `The deletion of the scenario’s keys was not confirmed (${getErrorMessage(error)}). They were set to expire after ${TTL_MS / 1000} s.`;
    }
  }
}

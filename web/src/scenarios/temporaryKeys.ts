import { putKey } from "@/api/keys";
import { grantLease, revokeLease } from "@/api/leases";
import { getErrorMessage, type ApiResponse } from "@/api/request";
import { recordWrite } from "@/state/lanes";
import type { AppStore } from "@/state/state";

const TTL_MS = 60_000;

// The keys that one run of a scenario writes. The keys are attached to a lease, so the cluster deletes them even if the
// browser dies. Their names contain the lease's id, so a scenario does not overwrite the keys of an application.
export class TemporaryKeys {
  #lease: number | undefined;
  #count = 0;

  constructor(
    private readonly store: AppStore,
    private readonly signal: AbortSignal,
  ) {}

  async write(): Promise<ApiResponse<undefined>> {
    const { store, signal } = this;
    const lease = (this.#lease ??= await grantLease(TTL_MS, signal));
    const count = ++this.#count;
    return recordWrite(store.dispatch, putKey(`lab/${lease}/${count}`, `v${count}`, { lease, signal }));
  }

  // Deletes the keys. Returns a sentence for the user if that fails.
  async delete(): Promise<string | undefined> {
    try {
      if (this.#lease !== undefined) await revokeLease(this.#lease);
      return undefined;
    } catch (error) {
      return `The scenario’s keys could not be deleted (${getErrorMessage(error)}). They expire after ${TTL_MS / 1000} s.`;
    }
  }
}

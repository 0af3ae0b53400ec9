import { useState } from "react";
import { getErrorMessage, RequestError } from "@/api/request";

// Sends one membership change at a time, and keeps the error message if it fails.
export interface MembershipChange {
  busy: boolean;
  problem: string | undefined;
  // Repeats the change with `force`. Set only if the server rejected the change because a majority is not reachable.
  retryWithForce: (() => void) | undefined;
  // Runs a callback that sends a membership change to the server. Resolves to true if the change succeeded.
  run(ask: (force: boolean) => Promise<unknown>): Promise<boolean>;
}

export function useMembershipChange(): MembershipChange {
  const [busy, setBusy] = useState(false);
  const [problem, setProblem] = useState<string>();
  const [rejected, setRejected] = useState<(force: boolean) => Promise<unknown>>();

  const send = async (ask: (force: boolean) => Promise<unknown>, force: boolean) => {
    setBusy(true);
    setProblem(undefined);
    setRejected(undefined);
    try {
      await ask(force);
      return true;
    } catch (error) {
      setProblem(getErrorMessage(error));
      if (error instanceof RequestError && error.status === 412) setRejected(() => ask);
      return false;
    } finally {
      setBusy(false);
    }
  };

  return {
    busy,
    problem,
    retryWithForce: rejected && (() => void send(rejected, true)),
    run: (ask) => send(ask, false),
  };
}

import { useEffect, useId, useRef } from "react";
import type { Fault } from "@/api/chaos";
import { Button } from "@/components/Button";
import { formatDuration } from "@/components/time";
import { describeClients, describeConsequence, describeFault } from "@/scenarios/describeFault";
import { useSelector } from "@/state/hooks";
import { currentHealth } from "@/state/state";

interface FaultConfirmationProps {
  fault: Fault;
  forMs: number;
  onClose(confirmed: boolean): void;
}

// A modal dialog that names the consequence of a fault. Cancel has the focus, so pressing Enter twice injects nothing.
export function FaultConfirmation({ fault, forMs, onClose }: FaultConfirmationProps) {
  const id = useId();
  const dialog = useRef<HTMLDialogElement>(null);
  const health = useSelector(currentHealth);
  useEffect(() => {
    if (!dialog.current?.open) dialog.current?.showModal();
  }, []);
  return (
    <dialog
      ref={dialog}
      role="alertdialog"
      aria-labelledby={`${id}-title`}
      aria-describedby={`${id}-text`}
      onClose={({ currentTarget }) => onClose(currentTarget.returnValue === "confirmed")}
      className="m-auto w-[30rem] max-w-[calc(100vw-2rem)] rounded-lg border border-line bg-panel p-4 text-sm wrap-anywhere text-ink shadow-xl backdrop:bg-[#0009]"
    >
      <h2 id={`${id}-title`} className="text-base font-semibold">
        {describeFault(fault)} for {formatDuration(forMs)}?
      </h2>
      <div id={`${id}-text`} className="my-3 space-y-2">
        <p>{describeClients(health)}</p>
        <p className="border-l-4 border-down bg-down/10 px-3 py-2 font-medium">{describeConsequence(fault, health)}</p>
        <p className="text-muted">The nodes remove the fault when its time is up, even if you close this page.</p>
      </div>
      <div className="flex justify-end gap-2">
        <Button onClick={() => dialog.current?.close()}>Cancel</Button>
        <Button variant="danger" onClick={() => dialog.current?.close("confirmed")}>
          Inject the fault
        </Button>
      </div>
    </dialog>
  );
}

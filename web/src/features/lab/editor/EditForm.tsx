// The frame of every form in the editor. A change reaches the experiment only if the engine accepts it. Otherwise the
// form keeps the user's input, and shows the reason until that input changes.
import { useEffect, type FormEvent, type ReactNode } from "react";
import type { RunOptions } from "@/api/engine";
import type { LabDocument } from "@/api/lab";
import { Button } from "@/components/Button";
import type { Draft } from "@/features/lab/editor/drafts";
import { TaskStatus } from "@/features/lab/tasks/TaskStatus";
import { useTask } from "@/features/lab/tasks/useTask";

export interface FormProps<Values> {
  document: LabDocument;
  draft: Draft<Values>;
  onChange: (document: LabDocument) => void;
}

interface EditFormProps<Values> extends FormProps<Values> {
  name: string;
  submitLabel?: string;
  // Returns the document with the form's values, or throws the reason why they cannot be used.
  check: (options: RunOptions) => Promise<LabDocument>;
  // If set, the form can be closed, also without a draft.
  onClose?: () => void;
  children: ReactNode;
}

export function EditForm<Values>(props: EditFormProps<Values>) {
  const { name, submitLabel = "Apply", document, draft, check, onChange, onClose, children } = props;
  const task = useTask();
  const { reset } = task;
  const input = JSON.stringify(draft.values);
  useEffect(reset, [reset, document, input]);
  const close = () => {
    draft.discard();
    onClose?.();
  };
  const submit = (event: FormEvent) => {
    event.preventDefault();
    task.start("Checking", check, (changed) => {
      onChange(changed);
      close();
    });
  };
  return (
    <form aria-label={name} onSubmit={submit} className="grid grid-cols-2 gap-2">
      {children}
      <div className="col-span-full empty:hidden">
        <TaskStatus task={task} failure="Not applied" />
      </div>
      <div className="col-span-full flex justify-end gap-2">
        {(onClose || draft.exists) && <Button onClick={close}>{onClose ? "Cancel" : "Discard"}</Button>}
        <Button type="submit" variant="primary">
          {submitLabel}
        </Button>
      </div>
    </form>
  );
}

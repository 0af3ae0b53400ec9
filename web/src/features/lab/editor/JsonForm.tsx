// Shows the open experiment as JSON, which the user can copy or edit. The engine validates edited JSON before it runs.
import { useMemo, useRef } from "react";
import { parseDocument } from "@/api/engine";
import type { LabDocument } from "@/api/lab";
import { Button } from "@/components/Button";
import { CopyButton } from "@/components/CopyButton";
import { formatDocument } from "@/features/lab/document";
import { TaskStatus } from "@/features/lab/tasks/TaskStatus";
import { useTask } from "@/features/lab/tasks/useTask";

export function JsonForm({ document, onChange }: { document: LabDocument; onChange: (document: LabDocument) => void }) {
  const json = useMemo(() => formatDocument(document), [document]);
  const area = useRef<HTMLTextAreaElement>(null);
  const task = useTask();
  const apply = () => task.start("Checking", () => parseDocument(area.current!.value), onChange);
  return (
    <div className="flex flex-col gap-2">
      <textarea
        key={json}
        ref={area}
        aria-label="The experiment as JSON"
        defaultValue={json}
        rows={14}
        wrap="off"
        spellCheck={false}
        className="w-full rounded-md border border-line bg-panel p-2 font-mono text-xs"
      />
      <TaskStatus task={task} failure="This JSON cannot be used" />
      <div className="flex justify-end gap-2">
        <CopyButton text={async () => area.current!.value}>Copy</CopyButton>
        <Button onClick={apply}>Run this JSON</Button>
      </div>
    </div>
  );
}

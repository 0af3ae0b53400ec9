// Shows the open experiment as JSON, which the user can copy or edit.
import { parseDocument } from "@/api/engine";
import { CopyButton } from "@/components/CopyButton";
import { EditForm, type FormProps } from "@/features/lab/editor/EditForm";

export function JsonForm(props: FormProps<string>) {
  const { values: json, set } = props.draft;
  return (
    <EditForm name="JSON" submitLabel="Run this JSON" check={(options) => parseDocument(json, options)} {...props}>
      <div className="col-span-full justify-self-end">
        <CopyButton text={async () => json}>Copy</CopyButton>
      </div>
      <textarea
        aria-label="The experiment as JSON"
        value={json}
        onChange={(event) => set(event.target.value)}
        rows={14}
        wrap="off"
        spellCheck={false}
        className="col-span-full rounded-md border border-line bg-panel p-2 font-mono text-xs"
      />
    </EditForm>
  );
}

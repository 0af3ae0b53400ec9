import { useState, type FormEvent } from "react";
import type { NewMember } from "@/api/members";
import { ActionMessage } from "@/components/ActionMessage";
import { Button } from "@/components/Button";
import { TextField } from "@/components/TextField";
import type { UserAction } from "@/components/useAction";

interface NewMemberFormProps {
  title: string;
  // Label of the submit button.
  action: string;
  id?: string;
  // Whether the form offers to add the node as a read replica: a learner that is not promoted to voter automatically.
  replica?: boolean;
  change: UserAction;
  // Called with the node that the user entered. Resolves to true if the membership change succeeded.
  onSubmit(node: NewMember): Promise<boolean>;
  onCancel?(): void;
}

const EMPTY = { id: "", grpc: "", http: "", learner: false };
// Matches a host and a port. This only finds typing errors: the server checks the address completely.
const ADDRESS = /^[^\s/]*:\d{1,5}$/;

export function NewMemberForm(props: NewMemberFormProps) {
  const { title, action, id = "", replica = false, change, onSubmit, onCancel } = props;
  const [draft, setDraft] = useState({ ...EMPTY, id });
  const { learner, ...texts } = draft;
  const node = { id: texts.id.trim(), grpc: texts.grpc.trim(), http: texts.http.trim() };
  const ready = node.id !== "" && ADDRESS.test(node.grpc) && ADDRESS.test(node.http);
  const started = texts.grpc !== "" || texts.http !== "";
  const set = (name: keyof typeof texts) => (text: string) => {
    setDraft({ ...draft, [name]: text });
    change.clear();
  };

  const submit = async (event: FormEvent) => {
    event.preventDefault();
    if (ready && (await onSubmit({ ...node, ...(learner && { learner }) }))) setDraft({ ...EMPTY, id });
  };

  return (
    <form
      onSubmit={(event) => void submit(event)}
      aria-label={title}
      className="space-y-2 rounded-md border border-line bg-raised p-2.5"
    >
      <h3 className="text-xs font-semibold text-muted">{title}</h3>
      <div className="grid grid-cols-3 items-end gap-2">
        <TextField label="Id" text={texts.id} onChange={set("id")} />
        <TextField label="gRPC" hint="host:port" text={texts.grpc} onChange={set("grpc")} />
        <TextField label="HTTP" hint="host:port" text={texts.http} onChange={set("http")} />
      </div>
      {replica && (
        <label className="flex items-center gap-2">
          <input type="checkbox" checked={learner} onChange={() => setDraft({ ...draft, learner: !learner })} />
          Read replica: stays a learner
        </label>
      )}
      <div className="flex flex-wrap items-center gap-2">
        <Button
          type="submit"
          variant="primary"
          busy={change.busy}
          disabled={!ready || !!change.forbidden}
          title={change.forbidden}
        >
          {action}
        </Button>
        {onCancel && <Button onClick={onCancel}>Cancel</Button>}
        {started && !ready && <p className="text-xs text-down">Enter an id and two addresses as host:port</p>}
      </div>
      <ActionMessage action={change} explained />
    </form>
  );
}

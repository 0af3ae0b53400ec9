// The part of the sidebar in which the user changes the open experiment.
import { useMemo, useState, type ReactNode } from "react";
import type { LabDocument } from "@/api/lab";
import { Button } from "@/components/Button";
import { cursorOf } from "@/features/lab/cursor";
import { formatDocument } from "@/features/lab/document";
import { ActionList } from "@/features/lab/editor/ActionList";
import { ClusterForm } from "@/features/lab/editor/ClusterForm";
import { Disclosure } from "@/features/lab/editor/Disclosure";
import { useDrafts } from "@/features/lab/editor/drafts";
import { JsonForm } from "@/features/lab/editor/JsonForm";
import { Shrink } from "@/features/lab/editor/Shrink";
import { TextForm, type TextChanges } from "@/features/lab/editor/TextForm";
import type { Lab } from "@/features/lab/experiment/useLab";

function Section({ title, hasDraft, children }: { title: string; hasDraft: boolean; children: ReactNode }) {
  const [openAtFirst] = useState(hasDraft);
  return (
    <Disclosure title={title} note={hasDraft ? "not applied" : ""} open={openAtFirst}>
      {children}
    </Disclosure>
  );
}

export function Editor({ lab, document }: { lab: Lab; document: LabDocument }) {
  const { story, place, undo, redo } = lab;
  const form = { document, onChange: lab.navigation.edit };
  const cursor = story && cursorOf(story, place);
  const draftOf = useDrafts(lab.drafts, lab.subject);
  const cluster = draftOf<Record<string, string>>("cluster", {});
  const text = draftOf<TextChanges>("text", {});
  const formatted = useMemo(() => formatDocument(document), [document]);
  const json = draftOf("json", formatted);
  return (
    <div className="flex flex-col p-3">
      <div className="mb-3 flex items-center gap-1.5">
        <p className="mr-auto text-xs text-muted">Every change runs at once.</p>
        <Button small disabled={!undo} onClick={undo}>
          Undo
        </Button>
        <Button small disabled={!redo} onClick={redo}>
          Redo
        </Button>
      </div>
      <div className="pb-3">
        <ActionList draftOf={draftOf} suggestedTime={cursor?.t ?? 0} {...form} />
      </div>
      <Shrink story={story} {...form} />
      <Section title="Cluster" hasDraft={cluster.exists}>
        <ClusterForm draft={cluster} {...form} />
      </Section>
      <Section title="Title and text" hasDraft={text.exists}>
        {story && cursor && <TextForm draft={text} story={story} cursor={cursor} {...form} />}
      </Section>
      <Section title="JSON" hasDraft={json.exists}>
        <JsonForm draft={json} {...form} />
      </Section>
    </div>
  );
}

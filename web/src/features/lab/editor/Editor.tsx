// The part of the sidebar in which the user changes the open experiment.
import type { LabDocument } from "@/api/lab";
import { Button } from "@/components/Button";
import { cursorOf } from "@/features/lab/cursor";
import { ActionList } from "@/features/lab/editor/ActionList";
import { ClusterForm } from "@/features/lab/editor/ClusterForm";
import { Disclosure } from "@/features/lab/editor/Disclosure";
import { withSettings } from "@/features/lab/editor/edits";
import { JsonForm } from "@/features/lab/editor/JsonForm";
import { Shrink } from "@/features/lab/editor/Shrink";
import { TextForm } from "@/features/lab/editor/TextForm";
import type { Lab } from "@/features/lab/experiment/useLab";

export function Editor({ lab, document }: { lab: Lab; document: LabDocument }) {
  const { story, place, canRedo } = lab;
  const { edit, undo, redo } = lab.navigation;
  const cursor = story && cursorOf(story, place);
  return (
    <div className="flex flex-col p-3">
      <div className="mb-3 flex items-center gap-1.5">
        <p className="mr-auto text-xs text-muted">Every change runs at once.</p>
        <Button small disabled={place.edits === 0} onClick={undo}>
          Undo
        </Button>
        <Button small disabled={!canRedo} onClick={redo}>
          Redo
        </Button>
      </div>
      <div className="pb-3">
        <ActionList document={document} suggestedTime={cursor?.t ?? 0} onChange={edit} />
      </div>
      <Shrink document={document} story={story} onChange={edit} />
      <Disclosure title="Cluster">
        <ClusterForm experiment={document.experiment} onChange={(settings) => edit(withSettings(document, settings))} />
      </Disclosure>
      <Disclosure title="Title and text">
        {story && cursor && <TextForm document={document} story={story} cursor={cursor} onChange={edit} />}
      </Disclosure>
      <Disclosure title="JSON">
        <JsonForm document={document} onChange={edit} />
      </Disclosure>
    </div>
  );
}

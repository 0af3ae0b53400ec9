// The lab's sidebar: the list of incidents, the editor for the experiment, and the switches for the protections.
import { FREE } from "@/features/lab/address/address";
import { Catalogue } from "@/features/lab/catalogue/Catalogue";
import { randomDocument } from "@/features/lab/document";
import { Editor } from "@/features/lab/editor/Editor";
import { Protections } from "@/features/lab/editor/Protections";
import type { Lab } from "@/features/lab/experiment/useLab";

export const PANES = [
  { id: "incidents", title: "Incidents" },
  { id: "experiment", title: "Experiment" },
  { id: "protections", title: "Protections" },
] as const;

export type Pane = (typeof PANES)[number]["id"];

export function Sidebar({ lab, pane, onOpened }: { lab: Lab; pane: Pane; onOpened: () => void }) {
  const { document, navigation, subject } = lab;
  if (pane === "incidents") {
    const open: typeof navigation.open = (...what) => {
      navigation.open(...what);
      onOpened();
    };
    return (
      <Catalogue
        incidents={lab.incidents}
        protections={lab.protections}
        chosen={lab.incident?.name}
        onChoose={open}
        onEmpty={() => open(FREE)}
        onRandom={() => open(FREE, randomDocument(1 + Math.floor(Math.random() * 1e6)))}
      />
    );
  }
  if (!document) return <p className="p-3 text-muted">No experiment is open. Choose one under “Incidents”.</p>;
  if (pane === "experiment") return <Editor lab={lab} document={document} />;
  return <Protections key={subject} protections={lab.protections} document={document} onChange={navigation.edit} />;
}

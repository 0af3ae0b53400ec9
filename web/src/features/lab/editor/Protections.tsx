// A switch for each protection, in groups. Switching a protection off adds a second run without that protection.
import { useId, useState } from "react";
import type { LabDocument, Protection } from "@/api/lab";
import { classNames } from "@/components/classNames";
import { Disclosure } from "@/features/lab/editor/Disclosure";
import { withProtection } from "@/features/lab/editor/edits";

interface SwitchesProps {
  protections: Protection[];
  // Returns the sentence to show beside a protection that is off, or false if the protection is on.
  noteOf: (name: string) => string | false;
  onSwitch: (name: string, on: boolean) => void;
  // The groups that contain one of these protections are open at first.
  openFor?: string[];
}

interface ProtectionsProps {
  protections: Protection[];
  document: LabDocument;
  onChange: (document: LabDocument) => void;
}

function Switch({ protection, noteOf, onSwitch }: Omit<SwitchesProps, "protections"> & { protection: Protection }) {
  const id = useId();
  const { name, words, explanation } = protection;
  const note = noteOf(name);
  return (
    <li className="grid grid-cols-[auto_1fr] gap-x-2 py-1.5">
      <input
        id={id}
        type="checkbox"
        role="switch"
        aria-describedby={`${id}-explanation`}
        className="mt-0.5 size-4 accent-leader"
        checked={!note}
        onChange={(event) => onSwitch(name, event.target.checked)}
      />
      <label
        htmlFor={id}
        className={classNames("cursor-pointer font-medium first-letter:uppercase", note && "text-down")}
      >
        {words}
      </label>
      <p id={`${id}-explanation`} className="col-start-2 text-xs text-muted">
        {explanation} {note && <b className="font-medium text-down">{note}</b>}
      </p>
    </li>
  );
}

export function ProtectionSwitches({ protections, openFor = [], ...props }: SwitchesProps) {
  const [openAtFirst] = useState(openFor);
  return [...new Set(protections.map(({ group }) => group))].map((group) => {
    const members = protections.filter((protection) => protection.group === group);
    const count = members.filter(({ name }) => props.noteOf(name)).length;
    const open = members.some(({ name }) => openAtFirst.includes(name));
    return (
      <Disclosure key={group} title={group} note={count > 0 ? `${count} off` : ""} open={open}>
        <ul>
          {members.map((protection) => (
            <Switch key={protection.name} protection={protection} {...props} />
          ))}
        </ul>
      </Disclosure>
    );
  });
}

export function Protections({ protections, document, onChange }: ProtectionsProps) {
  const noteOf = (name: string) =>
    document.compare.includes(name) ? "Off in one run." : document.experiment.off.includes(name) && "Off in every run.";
  return (
    <div className="p-3">
      <p className="mb-3 text-xs text-muted">
        A protection is a rule that keeps Raft correct. Switch one off to compare a run without it to a run with it.
      </p>
      <ProtectionSwitches
        protections={protections}
        noteOf={noteOf}
        onSwitch={(name, on) => onChange(withProtection(document, name, on))}
        openFor={document.compare}
      />
    </div>
  );
}

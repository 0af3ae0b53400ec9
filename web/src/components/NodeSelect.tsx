import { useId } from "react";
import { shortNames } from "@/components/shorten";

interface NodeSelectProps {
  label: string;
  nodes: readonly string[];
  selected: string;
  leader: string;
  onSelect(node: string): void;
}

export function NodeSelect({ label, nodes, selected, leader, onSelect }: NodeSelectProps) {
  const id = useId();
  const names = shortNames(nodes, 16);
  return (
    <div className="min-w-0">
      <label htmlFor={id} className="font-medium">
        {label}
      </label>
      <select
        id={id}
        value={selected}
        onChange={(event) => onSelect(event.target.value)}
        className="mt-1 w-full truncate rounded-md border border-line bg-page px-2 py-[7px]"
      >
        {nodes.map((node, i) => (
          <option key={node} value={node} title={node}>
            {node === leader ? `${names[i]} (leader)` : names[i]}
          </option>
        ))}
      </select>
    </div>
  );
}

import { useMemo } from "react";
import { Lanes } from "@/components/lanes/Lanes";
import { SegmentedControl } from "@/components/SegmentedControl";
import { Explainer } from "@/components/Explainer";
import type { Fault } from "@/api/chaos";
import { ActiveFaults } from "@/features/chaos/ActiveFaults";
import { EXPLAINERS } from "@/features/chaos/explainers";
import { FaultForm } from "@/features/chaos/FaultForm";
import { HealBar } from "@/features/chaos/HealBar";
import { useSelector } from "@/state/hooks";

const KINDS: { id: Fault["kind"]; title: string }[] = [
  { id: "isolate", title: "Isolate" },
  { id: "partition", title: "Partition" },
  { id: "delay", title: "Delay" },
  { id: "loss", title: "Loss" },
];

interface ChaosTabProps {
  selected: string;
  onSelect(kind: string): void;
}

export function ChaosTab({ selected, onSelect }: ChaosTabProps) {
  const cluster = useSelector((state) => state.clusterState.cluster);
  const nodes = useMemo(() => cluster?.nodes.map(({ id }) => id) ?? [], [cluster]);
  const kind = KINDS.find(({ id }) => id === selected)?.id ?? "isolate";
  return (
    <>
      <div className="space-y-3 p-3">
        <HealBar />
        <SegmentedControl label="Kind of fault" options={KINDS} selected={kind} onSelect={onSelect} />
        {nodes.length >= 2 ? (
          <FaultForm kind={kind} nodes={nodes} leader={cluster?.leader_id ?? ""} />
        ) : (
          <p className="text-muted">
            {nodes.length === 1 ? "A single-node cluster has no links to break." : "Waiting for data from the cluster."}
          </p>
        )}
        <Lanes />
        <ActiveFaults />
      </div>
      <Explainer {...EXPLAINERS[kind]} />
    </>
  );
}

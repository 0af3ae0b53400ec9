import { useMemo } from "react";
import { withFigures } from "@/api/health";
import { classNames } from "@/components/classNames";
import { Panel } from "@/components/Panel";
import { shortNames } from "@/components/shorten";
import { useSize } from "@/components/useSize";
import { useNodeViews, useSelector } from "@/state/hooks";
import { nodeFaultOf, type NodeFault } from "@/state/links";
import { currentHealth } from "@/state/state";
import { edgesOf } from "@/features/topology/edges";
import { Edge } from "@/features/topology/Edge";
import { placeLabels } from "@/features/topology/labels";
import { JointMark } from "@/features/topology/JointMark";
import { Legend } from "@/features/topology/Legend";
import { NodeMark } from "@/features/topology/NodeMark";
import { Pill } from "@/features/topology/Pill";
import { Pulses } from "@/features/topology/Pulses";
import { placeNodes, type Point } from "@/features/topology/layout";

// Returns the CSS class for the minimum height of the drawing.
function heightFor(nodes: number): string {
  if (nodes <= 3) return "wide:min-h-44";
  return nodes <= 5 ? "wide:min-h-56" : "wide:min-h-68";
}

// With `fill`, the panel takes a fixed share of its column in a wide window.
export function Topology({ fill = false }: { fill?: boolean }) {
  const health = useSelector(currentHealth);
  const chaos = useSelector((state) => state.clusterState.chaos);
  const [box, { width, height }] = useSize<HTMLDivElement>();
  const members = useSelector((state) => state.clusterState.members);
  const views = useNodeViews();
  const layout = useMemo(() => placeNodes(views.length, width, height), [views.length, width, height]);
  const names = shortNames(
    views.map(({ node }) => node.id),
    layout.nameLength,
  );
  const ids = views.map(({ node }) => node.id);
  const faulty = new Map<string, NodeFault>(
    ids.flatMap((id) => {
      const fault = nodeFaultOf(chaos, id, ids);
      return fault ? [[id, fault]] : [];
    }),
  );
  const edges = edgesOf(views, chaos, health?.leader_id ?? "", faulty);
  const points = new Map<string, Point>(ids.map((id, i) => [id, layout.positions[i]!]));
  const texts = views.map(({ node, status, label }, i) => {
    const cutOff = layout.positions[i]!.text === "below" ? `Cut off · ${label}` : "Cut off";
    const state = status === "partitioned" ? cutOff : label;
    return { name: names[i]!, state, fault: faulty.get(node.id)?.label ?? "" };
  });
  const description = [
    ...views.map(({ node, label }) => `${node.id}: ${label}`),
    ...edges.filter(({ kind }) => kind !== "follower").map(({ a, b, title }) => `${a} to ${b}: ${title}`),
  ].join("; ");

  return (
    <Panel
      title="Topology"
      aside={
        <div className="flex min-w-0 items-center gap-3">
          {members?.joint && <JointMark />}
          <Legend />
        </div>
      }
      className={classNames("h-72 shrink-0", fill && `wide:h-[38%] wide:shrink ${heightFor(views.length)}`)}
    >
      <div ref={box} className="relative min-h-0 flex-1">
        {width > 0 && (
          <svg width={width} height={height} role="img" aria-label={description} className="absolute inset-0">
            {edges.map((edge) => (
              <Edge key={`${edge.a}/${edge.b}`} edge={edge} points={points} radius={layout.radius} />
            ))}
            <Pulses views={views} points={points} radius={layout.radius} />
            {placeLabels(edges, ids, texts, layout).map(({ edge, text, x, y }) => {
              const ends = `${edge.a}/${edge.b}`;
              return <Pill key={ends} of={ends} kind={edge.kind} text={text} x={x} y={y} />;
            })}
            {views.map((view, i) => (
              <NodeMark
                key={view.node.id}
                view={view}
                name={texts[i]!.name}
                state={texts[i]!.state}
                fault={faulty.get(view.node.id)}
                joint={members?.joint ?? false}
                position={layout.positions[i]!}
                radius={layout.radius / layout.scale}
                scale={layout.scale}
              />
            ))}
          </svg>
        )}
        {views.length === 1 && (
          <p className="absolute inset-x-3 bottom-1 text-center text-xs text-muted">
            A single node is its own majority. Add nodes on the Members tab to see replication.
          </p>
        )}
        {withFigures(health)?.leader_id === "" && (
          <p className="absolute top-0 left-3 rounded bg-degraded-tint px-2 py-0.5 text-xs font-semibold text-candidate">
            ▲ No leader
          </p>
        )}
      </div>
    </Panel>
  );
}

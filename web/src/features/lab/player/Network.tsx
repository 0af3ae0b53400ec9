// Draws the nodes as discs, the links between them, and the client's connection to one node.
import { memo } from "react";
import { STATUS_COLOR, StatePath } from "@/components/StateGlyph";
import { along, FEW_NODES, isCut, pathOf, wallsOf, type Geometry } from "@/features/lab/player/geometry";
import type { Scene, SceneNode } from "@/features/lab/player/scene";

const Cross = () => (
  <>
    <circle r={0.65} className="fill-panel stroke-none" />
    <path d="M-.36-.36l.72.72m0-.72l-.72.72" strokeWidth={0.22} className="stroke-down" />
  </>
);

export function TimerArc({ radius, width, share }: { radius: number; width: number; share: number }) {
  return (
    <g fill="none" stroke="currentColor" strokeWidth={width} strokeLinecap="round" className="appears">
      <circle r={radius} opacity={0.16} />
      <circle r={radius} pathLength={1} strokeDasharray={`${share} 1`} transform="rotate(-90)" />
    </g>
  );
}

// A disc has the radius 32 around the origin.
function Disc({ node: { id, status, term } }: { node: SceneNode }) {
  const isDown = status === "down";
  const hasGlyph = status !== "follower" && status !== "absent";
  const baseline = 7 + (hasGlyph ? 7 : 0) - (term === undefined ? 0 : 8);
  return (
    <>
      <circle
        r={32}
        stroke="currentColor"
        strokeWidth={2}
        strokeDasharray={isDown ? "6 6" : undefined}
        className={`transition-[fill] duration-300 ${isDown ? "fill-panel" : "fill-current"}`}
      />
      <g className={isDown ? "text-muted" : "text-panel"} fill="currentColor" textAnchor="middle">
        <g transform={`translate(0 ${baseline - 25}) scale(1.05)`}>{hasGlyph && <StatePath status={status} />}</g>
        <text y={baseline} fontSize={20} fontWeight={700}>
          {id}
        </text>
        {term !== undefined && (
          <text y={baseline + 14} fontSize={15.3} letterSpacing={-0.7} fontWeight={500}>
            term {term}
          </text>
        )}
      </g>
    </>
  );
}

const Links = memo(function Links({ scene, geometry }: { scene: Scene; geometry: Geometry }) {
  const { nodes, client } = scene;
  const { width, height, curveOf } = geometry;
  const walls = wallsOf(scene, geometry);
  const asked = client?.exchange?.node;
  const linkOf = (a: SceneNode, b: SceneNode) => {
    // A link that works in one direction only leads from `from` to `to`.
    const [from, to] = isCut(scene, a.id, b.id) ? [b.id, a.id] : [a.id, b.id];
    const [isSevered, isBroken, curve] = [isCut(scene, from, to), isCut(scene, to, from), curveOf(from, to)];
    // The mark on an arc is off-centre, because the client's connection may pass through the centre.
    const [x, y, degrees] = along(curve, geometry.isRing || curve[1][1] === curve[0][1] ? 0.5 : 0.38);
    return (
      <g key={a.id + b.id} opacity={a.status === "down" || b.status === "down" ? 0.3 : 1}>
        <path
          d={pathOf(curve)}
          strokeWidth={isBroken ? 0.1 : nodes.length > FEW_NODES ? 0.12 : 0.2}
          strokeDasharray={isSevered ? "0.2 0.45" : undefined}
          className={isSevered ? "stroke-down" : isBroken ? "stroke-delayed" : "stroke-idle"}
        />
        <g transform={`translate(${x} ${y})`}>
          {isSevered && <Cross />}
          {isBroken && !isSevered && (
            <path d="M-.45-.45L.55 0L-.45.45z" transform={`rotate(${degrees})`} className="fill-delayed" />
          )}
        </g>
      </g>
    );
  };
  const isLinked = (i: number, j: number) =>
    nodes[i]!.status !== "absent" && nodes[j]!.status !== "absent" && !walls.some((wall) => i < wall !== j < wall);
  return (
    <g fill="none" strokeLinecap="round">
      {nodes.flatMap((a, i) => nodes.map((b, j) => i < j && isLinked(i, j) && linkOf(a, b)))}
      {walls.map((wall) => (
        <g key={wall} transform={`translate(${(wall * width) / nodes.length} ${height / 2})`} className="appears">
          <path
            d={`M0 ${1.5 - height / 2}V${height / 2}`}
            strokeWidth={0.2}
            strokeDasharray="0.5 0.5"
            className="stroke-down"
          />
          <Cross />
        </g>
      ))}
      {asked && (
        <path
          key={asked}
          d={`${pathOf(curveOf(undefined, asked))}m-.4-.5l.4.5l.4-.5`}
          strokeWidth={0.12}
          className="appears stroke-muted"
        />
      )}
    </g>
  );
});

// `t` is the simulated time, which moves the election timers.
export function Network({ scene, geometry, t }: { scene: Scene; geometry: Geometry; t: number }) {
  const { width, height, radius, centres } = geometry;
  return (
    <svg
      aria-hidden="true"
      viewBox={`0 0 ${width} ${height}`}
      className="block w-full overflow-visible"
      style={{ height: `${height}em` }}
    >
      <Links scene={scene} geometry={geometry} />
      {scene.nodes.map(
        (node, index) =>
          node.status !== "absent" && (
            <g
              key={node.id}
              transform={`translate(${centres[index]}) scale(${radius / 32})`}
              className={node.status === "down" ? "text-muted" : STATUS_COLOR[node.status]}
            >
              {node.deadline !== undefined && (
                <TimerArc
                  radius={38}
                  width={4.5}
                  share={Math.max(0, Math.min(1, (node.deadline - t) / scene.longestTimer))}
                />
              )}
              <Disc node={node} />
            </g>
          ),
      )}
    </svg>
  );
}

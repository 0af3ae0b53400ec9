// Draws the servers in a row, the links between them, and the shop's connection to one server. One unit is 1 em.
import type { CSSProperties } from "react";
import type { Link } from "@/features/lab/lessons/scene/links";
import type { Scene, Server } from "@/features/lab/lessons/scene/scene";

const HEIGHT = 8.6;
const RADIUS = 2.1;
const ROW = HEIGHT - RADIUS - 0.2;

const COLOURS: Record<Server["role"], string> = {
  leader: "var(--leader)",
  candidate: "var(--candidate)",
  follower: "var(--follower)",
  down: "var(--muted)",
  paused: "var(--muted)",
  absent: "var(--muted)",
};

const LINK_COLOURS = { working: "var(--idle)", "one-way": "var(--delayed)", cut: "var(--down)" };

type Ends = Pick<Link, "from" | "to">;

const Cross = () => (
  <>
    <circle r={0.7} fill="var(--panel)" stroke="none" />
    <path d="M-.4-.4l.8.8m0-.8l-.8.8" stroke="var(--down)" strokeWidth={0.22} />
  </>
);

function ServerDisc({ server: { id, role }, x, radius }: { server: Server; x: number; radius: number }) {
  const stopped = role === "down" || role === "paused";
  return (
    <g transform={`translate(${x} ${ROW})`} textAnchor="middle" fill={stopped ? "var(--muted)" : "var(--panel)"}>
      <circle
        r={radius}
        stroke={COLOURS[role]}
        strokeWidth={0.14}
        strokeDasharray={stopped ? "0.45 0.35" : undefined}
        style={{ fill: stopped ? "var(--panel)" : COLOURS[role], transition: "fill 0.5s, stroke 0.5s" }}
      />
      <g transform={`scale(${radius / 32})`} fontWeight={700}>
        {(role === "leader" || role === "down") && (
          <text y={-7} fontSize={18}>
            {role === "leader" ? "★" : "✕"}
          </text>
        )}
        <text y={role === "leader" || role === "down" ? 15 : 7} fontSize={21}>
          {id}
        </text>
      </g>
    </g>
  );
}

export function Network({ scene, width }: { scene: Scene; width: number }) {
  const { time, servers, links, walls, messages, exchange } = scene;
  const column = width / servers.length;
  const radius = Math.min(RADIUS, column * 0.3);
  const xOf = (position: number) => (position + 0.5) * column;
  // Links between neighbours are straight. Other links are arcs that pass above the servers in between.
  const liftOf = ({ from, to }: Ends) => [0, 0, 7.4, 9.4][Math.abs(to - from)] ?? 11;
  const pathOf = (link: Ends) =>
    `M${xOf(link.from)} ${ROW}Q${(xOf(link.from) + xOf(link.to)) / 2} ${ROW - liftOf(link)} ${xOf(link.to)} ${ROW}`;
  // The mark on an arc is off-centre, because the shop's connection may pass through the centre.
  const markOf = (link: Link) => {
    const [lift, span] = [liftOf(link), xOf(link.to) - xOf(link.from)];
    const t = lift === 0 ? 0.5 : span > 0 ? 0.36 : 0.64;
    const degrees = (Math.atan2(2 * (2 * t - 1) * lift, span) * 180) / Math.PI;
    const place = `translate(${xOf(link.from) + t * span} ${ROW - 2 * t * (1 - t) * lift})`;
    return link.state === "cut" ? place : `${place} rotate(${degrees})`;
  };
  const asked = servers.findIndex(({ id }) => id === exchange?.server);
  const tip = ROW - radius - 0.25;
  return (
    <svg
      aria-hidden="true"
      viewBox={`0 0 ${width} ${HEIGHT}`}
      className="block w-full"
      fill="none"
      strokeLinecap="round"
    >
      {links.map((link) => (
        <g
          key={`${link.from} ${link.to}`}
          opacity={[link.from, link.to].some((end) => servers[end]!.role === "down") ? 0.25 : 1}
        >
          <path
            d={pathOf(link)}
            stroke={LINK_COLOURS[link.state]}
            strokeWidth={link.state === "working" ? 0.2 : 0.1}
            strokeDasharray={link.state === "cut" ? "0.2 0.45" : undefined}
          />
          <g transform={markOf(link)}>
            {link.state === "cut" && <Cross />}
            {link.state === "one-way" && <path d="M-.5-.5L.6 0L-.5.5z" fill={LINK_COLOURS[link.state]} />}
          </g>
        </g>
      ))}
      {walls.map((wall) => (
        <g key={wall} transform={`translate(${wall * column} ${ROW})`} className="appears">
          <path d="M0-3.4V2.2" stroke="var(--down)" strokeWidth={0.22} strokeDasharray="0.5 0.5" />
          <Cross />
        </g>
      ))}
      {messages.map((message) => (
        <circle
          key={`${time} ${message.from} ${message.to}`}
          r={0.38}
          fill={COLOURS[servers[message.from]!.role]}
          className="travels"
          style={
            { offsetPath: `path("${pathOf(message)}")`, "--reach": message.lost ? "42%" : "100%" } as CSSProperties
          }
        />
      ))}
      {asked >= 0 && (
        <path
          d={`M${width / 2} 0.2C${width / 2} 2.4 ${xOf(asked)} 0.4 ${xOf(asked)} ${tip}m-.45-.55l.45.55l.45-.55`}
          stroke="var(--ink)"
          strokeWidth={0.16}
          className="appears"
        />
      )}
      {servers.map((server, position) => (
        <ServerDisc key={server.id} server={server} x={xOf(position)} radius={radius} />
      ))}
    </svg>
  );
}

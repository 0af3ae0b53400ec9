// The picture of a cluster at one moment: the client, the nodes with their links and logs, and the messages in flight.
import { useMemo } from "react";
import { classNames } from "@/components/classNames";
import { useSize } from "@/components/useSize";
import { Client } from "@/features/lab/player/Client";
import { describeScene } from "@/features/lab/player/describeScene";
import { geometryOf } from "@/features/lab/player/geometry";
import type { Flight } from "@/features/lab/player/marks";
import { Messages } from "@/features/lab/player/Messages";
import { Network } from "@/features/lab/player/Network";
import { Columns, Status } from "@/features/lab/player/NodeState";
import type { Scene } from "@/features/lab/player/scene";
import { useFittingFont } from "@/features/lab/useFittingFont";

export interface PictureProps {
  scene: Scene;
  flights: Flight[];
  // The simulated time.
  t: number;
  // The picture is high enough for each of these scenes, so that the page does not move while a run plays.
  room?: Scene[];
  compact?: boolean | undefined;
  // Covers each node with a button.
  nodeButtons?: { labelOf: (id: string) => string; onClick: (id: string) => void; selected: string | undefined };
  selectedMessage?: number | undefined;
  onMessage?: (key: number) => void;
}

// The widths of the picture and of a log in em, unless the font would become too small or the picture too high.
const WIDTH = 34;
const LOG_WIDTH = 10;
const MIN_FONT_PX = 12;
// If the page limits the height of the picture, it is drawn more densely, and its font shrinks further.
const MIN_FITTED_FONT_PX = 7;
const LINES_PER_WINDOW = 44;
const COMPACT_LINES_PER_WINDOW = 54;

export function Picture({ scene, flights, t, room, compact, nodeButtons, selectedMessage, onMessage }: PictureProps) {
  const [box, size] = useSize<HTMLDivElement>();
  const wanted = Math.max(WIDTH, scene.nodes[0]?.entries ? LOG_WIDTH * scene.nodes.length : 0);
  const lines = compact ? COMPACT_LINES_PER_WINDOW : LINES_PER_WINDOW;
  const largest = Math.max(MIN_FONT_PX, Math.min(size.width / wanted, innerHeight / lines));
  const fontSize = useFittingFont(box, { largest, smallest: MIN_FITTED_FONT_PX, subject: room });
  const width = Math.max(size.width / fontSize, 20);
  const isDense = fontSize < MIN_FONT_PX;
  const geometry = useMemo(() => geometryOf(scene, width, isDense), [scene, width, isDense]);
  const description = useMemo(() => describeScene(scene), [scene]);
  const { centres, radius, height, isRing } = geometry;
  const at = (x: number, y: number) => ({ left: `${x}em`, top: `${y}em` });
  return (
    <div
      ref={box}
      role={nodeButtons ? "group" : "img"}
      aria-label={description}
      data-picture
      data-dense={isDense || undefined}
      className="min-h-0 w-full leading-snug select-none"
      style={{ fontSize }}
    >
      <div>
        {scene.client && <Client client={scene.client} />}
        <div className="relative isolate">
          <Network scene={scene} geometry={geometry} t={t} />
          {scene.nodes.map((node, index) => {
            const [x, y] = centres[index]!;
            const side = y < height / 2 ? -1 : 1;
            return (
              <div key={node.id}>
                {isRing && (
                  <div
                    style={at(x, y + side * (radius + 0.7))}
                    className={classNames("absolute w-max -translate-x-1/2", side < 0 && "-translate-y-full")}
                  >
                    <Status node={node} />
                  </div>
                )}
                {nodeButtons && (
                  <button
                    type="button"
                    title={nodeButtons.labelOf(node.id)}
                    aria-label={`${nodeButtons.labelOf(node.id)} (${node.title}${node.term === undefined ? "" : `, term ${node.term}`})`}
                    onClick={() => nodeButtons.onClick(node.id)}
                    // A mouse click must not focus a node, or else the space bar would click it again instead of pausing.
                    onMouseDown={(event) => event.preventDefault()}
                    style={{ ...at(x, y), width: `${2.5 * radius}em` }}
                    className={classNames(
                      "absolute aspect-square -translate-1/2 rounded-full hover:bg-ink/8",
                      node.id === nodeButtons.selected && "ring-3 ring-accent",
                    )}
                  />
                )}
              </div>
            );
          })}
          <Messages
            scene={scene}
            geometry={geometry}
            flights={flights}
            selected={selectedMessage}
            onSelect={onMessage}
          />
        </div>
        {!isRing && <Columns scene={scene} room={room} />}
      </div>
    </div>
  );
}

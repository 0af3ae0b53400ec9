// Marks each step that has a fault or a repair with a labelled line.
import { BOTTOM_MARGIN, isVisible, LEFT_MARGIN, xOf, type Frame } from "@/features/lab/diagram/geometry";
import type { Scene, StepMark } from "@/features/lab/diagram/scene";

const GAP = 8;

interface FaultLabel {
  steps: StepMark[];
  text: string;
  x: number;
  end: number;
}

// Steps whose labels would overlap share one label. If that gets too long, it names only the numbers of the steps.
export function placeFaultLabels(steps: StepMark[], frame: Frame, widthOf: (text: string) => number): FaultLabel[] {
  const labelOf = (group: StepMark[]): FaultLabel => {
    const [first, last] = [group[0]!, group.at(-1)!];
    const full = group.map(({ fault }) => fault).join(", then ");
    const short = first === last ? `step ${first.number}` : `steps ${first.number} to ${last.number}`;
    const room = (frame.width - LEFT_MARGIN) / (first === last ? 1 : 2);
    const text = widthOf(full) <= room ? full : short;
    const x = Math.min(xOf(first.t, frame) + 4, frame.width - widthOf(text));
    return { steps: group, text, x, end: x + widthOf(text) };
  };
  const labels: FaultLabel[] = [];
  for (const step of steps.filter(({ t, fault }) => fault && isVisible(t, t, frame))) {
    let label = labelOf([step]);
    while (label.x < (labels.at(-1)?.end ?? -Infinity) + GAP) label = labelOf([...labels.pop()!.steps, ...label.steps]);
    labels.push(label);
  }
  return labels;
}

export function drawFaultLabels(ctx: CanvasRenderingContext2D, scene: Scene): void {
  ctx.strokeStyle = ctx.fillStyle = scene.palette.delayed;
  ctx.lineWidth = 1;
  ctx.setLineDash([2, 3]);
  ctx.beginPath();
  for (const { steps, text, x } of placeFaultLabels(scene.steps, scene, (text) => ctx.measureText(text).width)) {
    ctx.fillText(text, x, 11);
    for (const { t } of steps) {
      // The lines begin below the label, so that none crosses it.
      ctx.moveTo(xOf(t, scene), t === steps[0]!.t && x > xOf(t, scene) ? 0 : 14);
      ctx.lineTo(xOf(t, scene), scene.height - BOTTOM_MARGIN);
    }
  }
  ctx.stroke();
  ctx.setLineDash([]);
}

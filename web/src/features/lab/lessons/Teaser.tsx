// The picture on the front page: three servers store one write.
import type { LabDocument } from "@/api/lab";
import { FREE_LAB } from "@/features/lab/document";
import { Picture } from "@/features/lab/lessons/scene/Picture";
import { sceneAfter } from "@/features/lab/lessons/scene/scene";
import { useStory } from "@/features/lab/tasks/useStory";

const ONE_WRITE: LabDocument = {
  compare: [],
  experiment: {
    ...FREE_LAB.experiment,
    duration_ms: 800,
    actions: [{ at_ms: 600, do: "put", node: "L", key: "order-17", value: "paid" }],
  },
};

const KNOWS = {
  leader: true,
  follower: true,
  candidate: false,
  committed: false,
  votes: false,
  terms: false,
  disks: false,
};

export function Teaser() {
  const run = useStory(ONE_WRITE, "teaser").story?.on;
  return (
    <div className="min-h-80 max-wide:hidden">
      {run && <Picture scene={sceneAfter(run, run.steps.length - 1, KNOWS)} />}
    </div>
  );
}

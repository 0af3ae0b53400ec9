// The main column of the lab's page: what happened in the open incident, its runs, and its sources.
import { Background } from "@/features/lab/experiment/Background";
import { Runs } from "@/features/lab/experiment/Runs";
import { RunStatus } from "@/features/lab/experiment/RunStatus";
import type { Lab } from "@/features/lab/experiment/useLab";
import { QuestionList } from "@/features/lab/story/QuestionList";
import { isOpen } from "@/features/lab/story/questions";
import { runTitlesOf } from "@/features/lab/story/rows";

const HINTS = {
  empty: "Real Raft nodes run here in simulated time. Add writes and faults under “Experiment”, and see what happens.",
  random:
    "The simulator chose the clients and the faults. With all protections on, no violation should occur. Try switching one off.",
};

export function Article({ lab }: { lab: Lab }) {
  const { incident, document, story, changed, heading, questions } = lab;
  // The summary, the verdicts and the background would give away the answer to an open question.
  const revealed = story && !questions.some(isOpen);
  const tellsEvent = story ? revealed : !document?.screens?.some(({ question }) => question);
  const random = document?.experiment.swarm !== undefined;
  const hint =
    document && !incident && (random ? HINTS.random : document.experiment.actions.length === 0 && HINTS.empty);
  return (
    <article className="@container mx-auto flex max-w-[72rem] flex-col gap-3 px-4 pt-5 pb-12 text-sm leading-normal wide:px-8">
      <div>
        {incident && (
          <p className="mb-0.5 text-[0.8125rem] text-muted">
            {incident.real ? "What really happened" : "A constructed example"}
            {changed && (
              <>
                {" · changed · "}
                <button
                  type="button"
                  className="text-accent underline"
                  onClick={() => lab.navigation.open(incident.name)}
                >
                  Show the original
                </button>
              </>
            )}
          </p>
        )}
        <h1 className="text-xl leading-tight font-bold tracking-tight wrap-anywhere wide:text-3xl">
          {heading || "Raftly lab"}
        </h1>
      </div>
      {incident && tellsEvent && <p className="max-w-[60rem] wide:text-[0.9375rem]">{incident.happened}</p>}
      {hint && <p className="max-w-[52rem] text-[0.9375rem]">{hint}</p>}
      <RunStatus lab={lab} />
      {story && <QuestionList story={story} questions={questions} titles={runTitlesOf(story, lab.protections)} />}
      {revealed && document && <Runs lab={lab} story={story} document={document} />}
      {incident && revealed && <Background incident={incident} />}
    </article>
  );
}

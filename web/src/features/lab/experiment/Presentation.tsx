// Shows only the steps of a simulation, as slides: for a lecture, or embedded in another web page.
import { useEffect, useState } from "react";
import { formatAddress } from "@/features/lab/address/address";
import { LAB_PATH } from "@/features/lab/address/paths";
import type { Place } from "@/features/lab/address/useAddress";
import { cursorOf, selectRow } from "@/features/lab/cursor";
import { RunStatus } from "@/features/lab/experiment/RunStatus";
import type { Lab } from "@/features/lab/experiment/useLab";
import { Lecture } from "@/features/lab/story/Lecture";
import { isOpen } from "@/features/lab/story/questions";
import { runTitlesOf } from "@/features/lab/story/rows";
import { Slides } from "@/features/lab/story/Slides";

function LinkToLab({ place }: { place: Place }) {
  const [href, setHref] = useState<string>();
  useEffect(() => void formatAddress({ ...place, view: "story" }, LAB_PATH).then(setHref), [place]);
  return (
    <a href={href} target="_blank" className="text-accent underline">
      Open in the Raftly lab
    </a>
  );
}

export function Presentation({ lab }: { lab: Lab }) {
  const { story, place, title, questions, navigation } = lab;
  if (!story) {
    return (
      <main className="flex h-dvh flex-col gap-3 bg-panel p-4">
        <h1 className="text-base font-bold">{title || "Raftly lab"}</h1>
        <RunStatus lab={lab} />
        <LinkToLab place={place} />
      </main>
    );
  }
  // Unless the URL names a step, a lecture starts at step 1. An embedded view starts at the first question, or else at
  // the most important step.
  const isLecture = place.view === "lecture";
  const start = isLecture ? 0 : questions[0]?.row;
  const wanted = (place.row === undefined ? start : undefined) ?? cursorOf(story, place).row ?? 0;
  // No key and no link leads past an open question. The answer selects its slide, so that the reader sees the feedback.
  const row = Math.min(wanted, questions.find(isOpen)?.row ?? wanted);
  const onRow = (next: number) => navigation.look(selectRow(next));
  const asked = questions.map((question) => ({
    ...question,
    onChoose: (choice: number) => {
      onRow(question.row);
      question.onChoose(choice);
    },
  }));
  const slides = { story, title, titles: runTitlesOf(story, lab.protections), questions: asked, row, onRow };
  if (isLecture) return <Lecture {...slides} onLeave={() => navigation.look({ view: "story" })} />;
  return (
    <Slides {...slides}>
      <LinkToLab place={place} />
    </Slides>
  );
}

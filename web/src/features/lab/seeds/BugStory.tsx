// Tells the story of a shrunk run, and links to the same run in the lab's editor.
import { useEffect, useState } from "react";
import type { Story } from "@/api/story";
import { CopyButton } from "@/components/CopyButton";
import { formatAddress, FREE } from "@/features/lab/address/address";
import { LAB_PATH, linkToExperiment } from "@/features/lab/address/paths";
import { runTitlesOf } from "@/features/lab/story/rows";
import { StoryView } from "@/features/lab/story/StoryView";

export function BugStory({ story }: { story: Story }) {
  const [row, setRow] = useState<number>();
  const [link, setLink] = useState<string>();
  const { document } = story;
  useEffect(() => {
    const { experiment } = document;
    void linkToExperiment({ compare: experiment.off, experiment: { ...experiment, off: [] } }).then(setLink);
  }, [document]);
  // The diagram opens in a new tab, so that the search and its results stay.
  const showDiagram = async (row: number) =>
    open(await formatAddress({ incident: FREE, document, view: "diagram", row }, LAB_PATH));
  return (
    <section aria-label="Story" data-story className="flex flex-col gap-3">
      <h2 className="text-base font-bold">The run, step by step</h2>
      <p className="text-[0.8125rem] text-muted">
        The nodes are called n1, n2 and so on. Log entries named “members” are Raft’s own records of who belongs to the
        cluster.
      </p>
      <StoryView
        story={story}
        titles={runTitlesOf(story, [])}
        selectedRow={row}
        onSelect={setRow}
        onShowDiagram={(row) => void showDiagram(row)}
      />
      {link && (
        <p className="flex flex-wrap items-center gap-3">
          <a href={link} target="_blank" className="text-accent underline">
            {document.experiment.off.length > 0 ? "Compare this run with and without the protection" : "Open this run"}
          </a>
          <CopyButton text={async () => new URL(link, location.href).href}>Copy the link</CopyButton>
        </p>
      )}
    </section>
  );
}

// The page that raftly::simulator writes for a failing seed of a user's application. The lab's engine does not contain
// that application, so this page shows the stored run and offers no way to change it.
import type { Report } from "@/api/story";
import { Words } from "@/components/Words";
import { Header } from "@/features/lab/experiment/Header";
import { Runs } from "@/features/lab/experiment/Runs";
import type { Lab } from "@/features/lab/experiment/useLab";

export function ReportPage({ lab, report }: { lab: Lab; report: Report }) {
  const { story, document, title } = lab;
  return (
    <div className="flex h-dvh flex-col">
      <Header lab={lab} />
      <main className="relative min-h-0 flex-1 overflow-y-auto bg-panel">
        <article className="@container mx-auto flex max-w-[64rem] flex-col gap-3 px-4 pt-5 pb-12 text-sm leading-normal wide:px-8">
          <h1 className="text-xl leading-tight font-bold tracking-tight wrap-anywhere wide:text-2xl">{title}</h1>
          <p className="text-[0.8125rem] text-muted">
            The simulator may have shortened this run. To repeat the whole seed:{" "}
            <code className="inline-block font-mono text-ink select-all">
              <Words text={report.replay} />
            </code>
          </p>
          {story && document && <Runs lab={lab} story={story} document={document} report={report} />}
        </article>
      </main>
    </div>
  );
}

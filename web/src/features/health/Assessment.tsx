import type { ReactNode } from "react";
import { faultHidesMargin, withFigures, type Health } from "@/api/health";
import { classNames } from "@/components/classNames";
import { HEALTH_STYLES } from "@/components/healthStyles";
import { formatTime } from "@/components/time";
import { useShortName } from "@/components/useShortName";
import { WithShortNames } from "@/components/WithShortNames";
import { bannerText, countVoters } from "@/features/health/wording";
import { useSelector } from "@/state/hooks";
import { currentHealth, shownHealth } from "@/state/state";

const NO_CONTACT = "This page gets no new assessments from its server, so it cannot tell whether the cluster works.";

// The top of the Overview tab: the cluster's state, what it means for clients, and how many more nodes may fail.
export function Assessment() {
  const health = useSelector(currentHealth);
  const latest = useSelector((state) => state.clusterState.health);
  const shortName = useShortName(20);
  const { word, glyph, text, box } = HEALTH_STYLES[useSelector(shownHealth)];
  const figures = withFigures(health);
  const voters = figures && countVoters(figures);
  return (
    <section aria-label="Cluster health" className="grid gap-2 xl:grid-cols-2">
      <div className={classNames("rounded-lg border border-l-8 px-4 py-2.5", box)}>
        <div className="flex flex-wrap items-baseline justify-between gap-x-4">
          <h2 data-pill="health" className={classNames("text-2xl font-bold uppercase", text)}>
            <span data-value>
              <span aria-hidden="true">{glyph}</span> {word}
            </span>
          </h2>
          {latest && (
            <p className="text-xs" title={latest.assessed_by}>
              {health ? "as" : `“${HEALTH_STYLES[latest.state].word}” when last`} seen by{" "}
              {shortName(latest.assessed_by)} at {formatTime(latest.timestamp)}
            </p>
          )}
        </div>
        <p role="status" className="mt-0.5 text-base text-pretty wrap-anywhere">
          <WithShortNames
            text={health ? bannerText(health) : latest ? NO_CONTACT : "Waiting for the server’s assessment."}
          />
        </p>
      </div>
      <dl className="grid grid-cols-2 gap-2 sm:grid-cols-4">
        <Stat name="voters" title={`Voters ${voters?.adjective ?? "available"}`} note={figures && votersNote(figures)}>
          {figures && <span className={votersColor(figures)}>{voters?.fraction}</span>}
        </Stat>
        <Stat name="margin" title="Can still lose" note={figures && marginNote(figures)}>
          {figures && <span className={marginColor(figures)}>{margin(figures)}</span>}
        </Stat>
        <Stat name="leader" title="Leader" note={figures && `term ${figures.term}`}>
          {figures?.leader_id ? (
            <span title={figures.leader_id} className={figures.leader_id.length > 9 ? "block text-sm" : undefined}>
              {shortName(figures.leader_id)}
            </span>
          ) : (
            figures && <span className="text-down">none</span>
          )}
        </Stat>
        <Stat name="clients" title="Client requests" note={health && "in the last minute"}>
          {health?.clients.requests_last_minute.toLocaleString("en")}
        </Stat>
      </dl>
    </section>
  );
}

function votersNote({ voters }: Health): string {
  return `a majority is ${(voters >> 1) + 1}`;
}

function votersColor({ voters, voters_available, state }: Health): string | undefined {
  return voters_available < voters && state !== "healthy" ? HEALTH_STYLES[state].text : undefined;
}

function margin(health: Health): string {
  if (faultHidesMargin(health)) return "unknown";
  const count = health.failures_tolerated;
  return count === 1 ? "1 voter" : `${Math.max(0, count)} voters`;
}

function marginNote(health: Health): string {
  if (faultHidesMargin(health)) return "a fault is injected";
  return health.failures_tolerated < 0 ? "writes fail here" : "without an outage";
}

function marginColor({ failures_tolerated, state }: Health): string | undefined {
  return failures_tolerated <= 0 && state !== "healthy" ? HEALTH_STYLES[state].text : undefined;
}

function Stat({ name, title, note, children }: { name: string; title: string; note: ReactNode; children: ReactNode }) {
  return (
    <div data-pill={name} className="flex flex-col justify-between rounded-lg border border-line bg-panel px-3 py-2">
      <dt className="text-xs font-semibold text-muted">{title}</dt>
      <dd data-value className="text-xl font-semibold wrap-anywhere">
        {children ?? "—"}
      </dd>
      <dd className="min-h-4 text-xs text-muted">{note}</dd>
    </div>
  );
}

import { withFigures } from "@/api/health";
import { classNames } from "@/components/classNames";
import { HighlightOnChange } from "@/components/HighlightOnChange";
import { HEALTH_STYLES } from "@/components/healthStyles";
import { useShortName } from "@/components/useShortName";
import { WithShortNames } from "@/components/WithShortNames";
import { bannerText, countVoters } from "@/features/health/wording";
import { useSelector } from "@/state/hooks";
import { currentHealth, shownHealth } from "@/state/state";

// The server's assessment in short, for the tabs other than Overview.
export function HealthStrip({ className }: { className?: string }) {
  const health = useSelector(currentHealth);
  const figures = withFigures(health);
  const shortName = useShortName(10);
  const shown = useSelector(shownHealth);
  const { word, glyph, text, box } = HEALTH_STYLES[shown];
  const plain = "border-line bg-panel";
  return (
    <section aria-label="Cluster health" className={classNames("shrink-0", className)}>
      <dl className="flex flex-wrap gap-1.5 xl:gap-2">
        <Pill name="health" value={health ? shown : undefined} className={classNames(box, text)}>
          <a href="#/overview" className="uppercase hover:underline">
            <span aria-hidden="true">{glyph}</span> {word}
          </a>
        </Pill>
        <Pill name="leader" value={health?.leader_id} className={plain}>
          <span title={health?.leader_id}>{health?.leader_id ? shortName(health.leader_id) : "—"}</span>
        </Pill>
        <Pill name="term" value={figures?.term} className={plain}>
          {figures?.term ?? "—"}
        </Pill>
        <Pill name="voters" value={undefined} className={plain}>
          {figures ? countVoters(figures).fraction : "—"}
        </Pill>
      </dl>
      {/* Has room for a long text, so that the panels below stay in place. */}
      <p role="status" className="box-content min-h-[3lh] px-1 pt-1.5 text-pretty wrap-anywhere xl:min-h-[2lh]">
        {health && <WithShortNames text={bannerText(health)} />}
      </p>
    </section>
  );
}

interface PillProps {
  name: string;
  // Not displayed. Whenever this value changes, `children` is highlighted for a moment.
  value: string | number | undefined;
  className: string;
  children: React.ReactNode;
}

function Pill({ name, value, className, children }: PillProps) {
  return (
    <div data-pill={name} className={classNames("flex-auto rounded-lg border px-1.5 py-1 xl:px-2.5", className)}>
      <dt className="text-2xs leading-tight">{name}</dt>
      <dd data-value className="font-semibold whitespace-nowrap">
        <HighlightOnChange value={value}>{children}</HighlightOnChange>
      </dd>
    </div>
  );
}

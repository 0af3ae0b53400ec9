import { classNames } from "@/components/classNames";
import { HighlightOnChange } from "@/components/HighlightOnChange";
import { HEALTH_STYLES } from "@/components/healthStyles";
import { useShortName } from "@/components/useShortName";
import { countVoters } from "@/features/health/wording";
import { useSelector } from "@/state/hooks";
import { currentHealth } from "@/state/state";

// The server's assessment in one line, for the tabs other than Overview.
export function HealthStrip() {
  const health = useSelector(currentHealth);
  const shortName = useShortName(10);
  const { word, glyph, text, box } = HEALTH_STYLES[health?.state ?? "unknown"];
  const plain = "border-line bg-panel";
  return (
    <dl className="flex shrink-0 gap-1.5 xl:gap-2" aria-label="Cluster health">
      <Pill name="health" value={health?.state} className={classNames(box, text)}>
        <a href="#/overview" title={health?.summary} className="hover:underline">
          <span aria-hidden="true">{glyph}</span> {word}
        </a>
      </Pill>
      <Pill name="leader" value={health?.leader_id} className={plain}>
        <span title={health?.leader_id}>{health?.leader_id ? shortName(health.leader_id) : "—"}</span>
      </Pill>
      <Pill name="term" value={health?.term} className={plain}>
        {health?.term ?? "—"}
      </Pill>
      <Pill name="voters" value={undefined} className={plain}>
        {health ? countVoters(health).fraction : "—"}
      </Pill>
    </dl>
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

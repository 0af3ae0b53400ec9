import { FAULT_COLORS } from "@/components/faultColors";
import { formatDuration } from "@/components/time";
import { WithShortNames } from "@/components/WithShortNames";
import { useActiveFaults, useSelector } from "@/state/hooks";

export function ActiveFaults() {
  const faults = useActiveFaults();
  const chaos = useSelector((state) => state.clusterState.chaos);
  const serverTime = useSelector((state) => state.clusterState.health?.timestamp) ?? Date.now();
  const silent = chaos?.peers.filter(({ error }) => error) ?? [];
  if (faults.length + silent.length === 0) return null;
  return (
    <section aria-label="Active faults">
      <h3 className="text-xs font-semibold text-muted">Active faults</h3>
      <ul className="divide-y divide-line wrap-anywhere">
        {faults.map(({ action, text, expiresAt }) => (
          <li key={text} className="flex items-baseline justify-between gap-x-3 py-1">
            <span className={`font-medium ${FAULT_COLORS[action]}`}>
              <WithShortNames text={text} />
            </span>
            <span className="shrink-0 text-xs text-muted">
              {expiresAt === Infinity ? "until healed" : `${formatDuration(expiresAt - serverTime)} left`}
            </span>
          </li>
        ))}
      </ul>
      {silent.map(({ node, error }) => (
        <p key={node} className="mt-1 text-xs break-words text-candidate">
          {node} did not report its faults: {error}
        </p>
      ))}
    </section>
  );
}

import { useMemo } from "react";
import { formatDuration } from "@/components/time";
import { useShortName } from "@/components/useShortName";
import { useSelector } from "@/state/hooks";
import { installedRules, type InstalledRule } from "@/state/links";

export function ActiveRules() {
  const chaos = useSelector((state) => state.clusterState.chaos);
  const rules = useMemo(() => installedRules(chaos), [chaos]);
  const serverTime = useSelector((state) => state.clusterState.health?.timestamp) ?? Date.now();
  const shortName = useShortName(14);
  const nameOf = (node: string | undefined) => (node ? shortName(node) : "any");
  const silent = chaos?.peers.filter(({ error }) => error) ?? [];
  return (
    <section aria-label="Active rules">
      <h3 className="text-xs font-semibold text-muted">Active rules</h3>
      {rules.length === 0 && <p className="mt-1 text-xs text-muted">No active rules.</p>}
      {rules.length > 0 && (
        <ul className="relative mt-1 max-h-40 overflow-y-auto rounded-md border border-line text-xs" tabIndex={0}>
          {rules.map((rule) => (
            <li
              key={`${rule.installedOn}/${rule.id}`}
              title={`${rule.id}: ${rule.from_node ?? "any"} → ${rule.to_node ?? "any"}, on ${rule.installedOn}`}
              className="flex flex-wrap gap-x-3 border-b border-line px-2 py-1 last:border-0"
            >
              <Effect rule={rule} />
              <span className="font-mono">
                {nameOf(rule.from_node)} → {nameOf(rule.to_node)}
              </span>
              <span className="text-muted">on {nameOf(rule.installedOn)}</span>
              <span className="ml-auto text-muted">
                {rule.expires_at ? `${formatDuration(rule.expires_at - serverTime)} left` : "until healed"}
              </span>
            </li>
          ))}
        </ul>
      )}
      {silent.map(({ node, error }) => (
        <p key={node} className="mt-1 text-xs break-words text-candidate">
          {node} did not report its rules: {error}
        </p>
      ))}
    </section>
  );
}

function Effect({ rule: { action, params = {} } }: { rule: InstalledRule }) {
  switch (action) {
    case "drop":
      return <span className="font-medium text-down">✕ drop</span>;
    case "loss":
      return <span className="font-medium text-candidate">{Math.round((params.loss_rate ?? 0) * 100)}% loss</span>;
    case "delay":
      return (
        <span className="font-medium text-delayed">
          {params.delay_ms ?? 0}
          {params.jitter_ms ? ` ± ${params.jitter_ms}` : ""} ms delay
        </span>
      );
  }
}

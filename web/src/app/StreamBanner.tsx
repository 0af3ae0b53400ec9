import { dashboardUrl } from "@/components/dashboardUrl";
import { Spinner } from "@/components/Spinner";
import { formatDuration } from "@/components/time";
import { useNow } from "@/components/useNow";
import { useSelector } from "@/state/hooks";
import { streamRefusal } from "@/state/state";

// Warns that the page has lost its server, and links to the dashboards of the other members. If the server
// refuses the page, names the reason instead.
export function StreamBanner() {
  const { status, servedBy } = useSelector((state) => state.connection);
  const assessedAt = useSelector((state) => state.clusterState.assessedAt);
  const members = useSelector((state) => state.clusterState.members);
  const refusal = useSelector(streamRefusal);
  const lost = status === "reconnecting";
  const now = useNow(500, lost);
  if (!lost) return null;
  const own = members?.members.find(({ id }) => id === servedBy);
  const others = members?.members.filter(({ id, http }) => id !== servedBy && http && !refusal) ?? [];
  return (
    <section
      aria-label="Connection"
      className="flex shrink-0 flex-wrap items-center justify-center gap-x-2 border-b border-candidate bg-degraded-tint px-3 py-2 text-sm wrap-anywhere"
    >
      {!refusal && <Spinner />}
      <strong role="alert" className="font-semibold">
        {refusal ? `Access refused: ${refusal}.` : `Reconnecting to ${servedBy || "the server"}.`}
      </strong>
      {refusal && <span>Log out, then log in with a token that may read all keys.</span>}
      {assessedAt > 0 && <span>The data below is {formatDuration(now - assessedAt)} old.</span>}
      {others.length > 0 && <span>Try the dashboard of</span>}
      {others.map(({ id, http }) => (
        <a key={id} href={dashboardUrl(http, own?.http)} className="font-medium underline">
          {id}
        </a>
      ))}
    </section>
  );
}

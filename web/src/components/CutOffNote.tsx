import { dashboardUrl } from "@/components/dashboardUrl";
import { useNodeViews, useSelector } from "@/state/hooks";
import { currentHealth } from "@/state/state";

// Explains why requests fail while the node that serves this page is cut off, and links to the leader's dashboard.
export function CutOffNote() {
  const servedBy = useSelector((state) => state.connection.servedBy);
  const members = useSelector((state) => state.clusterState.members?.members);
  const leader_id = useSelector((state) => currentHealth(state)?.leader_id);
  const cutOff = useNodeViews().flatMap(({ node, status }) => (status === "partitioned" ? [node.id] : []));
  if (!cutOff.includes(servedBy)) return null;
  const own = members?.find(({ id }) => id === servedBy);
  const leader = members?.find(({ id, http }) => id === leader_id && http && !cutOff.includes(id));
  return (
    <p className="font-medium wrap-anywhere text-down">
      {servedBy}, which serves this page, is cut off.{" "}
      {leader && (
        <a href={dashboardUrl(leader.http, own?.http) + location.hash} className="text-accent underline">
          Use the dashboard of {leader.id}.
        </a>
      )}
    </p>
  );
}

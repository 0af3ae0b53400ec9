// Texts that tell the user what a fault will do, before the page injects the fault.
import type { Fault } from "@/api/chaos";
import { faultHidesMargin, type Health } from "@/api/health";

export function describeFault(fault: Fault): string {
  switch (fault.kind) {
    case "isolate":
      return `Isolate ${fault.node}`;
    case "partition":
      return `Cut the link between ${fault.a} and ${fault.b}`;
    case "delay":
      return `Delay the messages of ${fault.node} by ${fault.delay_ms} ms`;
    case "loss":
      return `Drop ${Math.round(fault.loss_rate * 100)}% of the messages of ${fault.node}`;
  }
}

export function describeClients(health: Health | null): string {
  if (!health) return "This cluster may be serving clients.";
  const { requests_last_minute, watchers, leases } = health.clients;
  const counts = [
    requests_last_minute > 0 && `${count(requests_last_minute, "request")} in the last minute`,
    watchers > 0 && count(watchers, "watcher"),
    leases > 0 && count(leases, "lease"),
  ].filter(Boolean);
  return counts.length > 0 ? `This cluster serves clients: ${counts.join(", ")}.` : "This cluster has no clients now.";
}

export function describeConsequence(fault: Fault, health: Health | null): string {
  if (!health) return "The state of the cluster is unknown, so this fault may stop all writes.";
  const { leader_id, failures_tolerated } = health;
  if (failures_tolerated < 0 || !leader_id)
    return `Writes through ${health.assessed_by} fail already. This fault may prolong the outage, or extend it to other nodes.`;
  if (faultHidesMargin(health)) return "Another fault is active already. Together they may stop all writes.";
  switch (fault.kind) {
    case "isolate":
      return consequenceOfLosing(fault.node, health);
    case "partition":
      return fault.a === leader_id || fault.b === leader_id
        ? consequenceOfLosing(fault.a === leader_id ? fault.b : fault.a, health)
        : `Writes continue, because both nodes still reach the leader. If ${leader_id} fails, the election may fail too.`;
    case "delay":
    case "loss":
      return fault.node === leader_id || toleratedWithout(fault.node, health) < 0
        ? `Every write depends on ${fault.node}, so all writes become slower. Writes may fail if the leader loses its role.`
        : `Writes continue, because the other voters form a majority. Clients of ${fault.node} get slower responses.`;
  }
}

function consequenceOfLosing(node: string, health: Health): string {
  const tolerated = toleratedWithout(node, health);
  if (tolerated < 0) return `All writes and linearizable reads stop, because there is no majority without ${node}.`;
  const writes =
    node === health.leader_id
      ? `${node} is the leader, so all writes stop until the others have elected a new one.`
      : `Writes continue without ${node}.`;
  const margin = tolerated === 0 ? "One more failure stops all writes." : `${count(tolerated, "more voter")} may fail.`;
  return `${writes} Clients of ${node} may get errors. ${margin}`;
}

// Returns how many more voters may fail once `node` is lost; a negative number if no majority remains.
function toleratedWithout(node: string, { nodes, failures_tolerated }: Health): number {
  const votes = nodes.some(({ id, role, available }) => id === node && role !== "learner" && available);
  return failures_tolerated - (votes ? 1 : 0);
}

function count(amount: number, noun: string): string {
  return `${amount.toLocaleString("en")} ${noun}${amount === 1 ? "" : "s"}`;
}

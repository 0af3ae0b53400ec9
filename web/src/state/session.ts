import { createContext, useContext } from "react";
import type { Session } from "@/api/session";

// The user's login state and roles; null if they are not known.
export const SessionContext = createContext<Session | null>(null);

// Returns a message that explains a disabled button if the user lacks `role`, and otherwise undefined. This is only for
// display: the server enforces permissions itself.
export function usePermissionError(role: Session["roles"][number]): string | undefined {
  const session = useContext(SessionContext);
  if (!session?.required || session.roles.includes(role)) return undefined;
  return `This requires the role ${role}. The token “${session.name}” has ${session.roles.join(" and ") || "none"}.`;
}

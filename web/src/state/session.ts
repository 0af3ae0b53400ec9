import { createContext, useContext } from "react";
import type { Session } from "@/api/session";

// The user's login state and roles; null if they are not known.
export const SessionContext = createContext<Session | null>(null);

export type Role = Session["roles"][number];

// Returns why the node would refuse an action that needs `roles`, or undefined if it would not. This is only for
// display: the server enforces permissions itself.
export function usePermissionError(...roles: Role[]): string | undefined {
  const session = useContext(SessionContext);
  if (!session) return undefined;
  if (roles.includes("chaos") && !session.chaos) return "Fault injection is switched off on this node (-chaos=false).";
  const missing = session.required && roles.find((role) => !session.roles.includes(role));
  return missing ? `This requires the role ${missing}, which the token “${session.name}” lacks.` : undefined;
}

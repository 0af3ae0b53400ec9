import { useContext } from "react";
import { LogOutContext } from "@/app/SessionGate";
import { SessionContext } from "@/state/session";
import { Button } from "@/components/Button";

const LOCAL = new Set(["localhost", "127.0.0.1", "[::1]"]);

// Shows a logout button with the name of the user's access token. Also warns if the server lacks authentication or TLS,
// except on localhost.
export function SessionMark() {
  const session = useContext(SessionContext);
  const logOut = useContext(LogOutContext);
  if (!session) return null;
  const missing = [!session.required && "tokens", !session.encrypted && "TLS"].filter(Boolean).join(" and ");
  const exposed = missing !== "" && !LOCAL.has(location.hostname);
  return (
    <>
      {exposed && (
        <p
          className="whitespace-nowrap text-xs text-candidate"
          title={`This node accepts remote connections without ${missing}. See docs/security.md.`}
        >
          <span aria-hidden="true">▲</span> without {missing}
        </p>
      )}
      {session.name && (
        <Button className="px-1.5 py-0.5 text-xs" title={session.roles.join(", ")} onClick={logOut}>
          Log out ({session.name})
        </Button>
      )}
    </>
  );
}

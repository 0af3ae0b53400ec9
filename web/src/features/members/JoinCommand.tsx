import { useContext } from "react";
import { PATH_PREFIX } from "@/api/pathPrefix";
import type { Member } from "@/api/types";
import { Words } from "@/components/Words";
import { SessionContext } from "@/state/session";

const quoted = (word: string) => (/^[\w.:/-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

// The command that starts a new member, with the kinds of protection that the page's node has.
export function JoinCommand({ member: { id, grpc, http } }: { member: Member }) {
  const session = useContext(SessionContext);
  const files = [
    ...(session?.peer_tls ? ["tls-cert", "tls-key", "tls-ca"] : []),
    ...(session?.encrypted ? ["http-tls-cert", "http-tls-key"] : []),
    ...(session?.required ? ["tokens", "join-token-file"] : []),
  ];
  const words = [
    ...["raftly-server", "-id", id, "-grpc-addr", grpc, "-http-addr", http],
    ...["-join", PATH_PREFIX ? "URL_OF_A_MEMBER" : location.origin],
    ...files.flatMap((flag) => [`-${flag}`, "FILE"]),
  ];
  return (
    <p className="text-xs text-muted">
      It has not joined yet. Start it with{" "}
      <code className="text-ink">
        <Words text={words.map(quoted).join(" ")} />
      </code>
    </p>
  );
}

import { useState, type FormEvent } from "react";
import { getErrorMessage } from "@/api/request";
import { beginSession } from "@/api/session";
import { Button } from "@/components/Button";

// Exchanges a token for a session. The page does not store the token: the server sets a cookie instead.
export function TokenForm({ note, onLoggedIn }: { note: string | false; onLoggedIn(): void }) {
  const [token, setToken] = useState("");
  const [error, setError] = useState("");
  const [busy, setBusy] = useState(false);

  const submit = async (event: FormEvent) => {
    event.preventDefault();
    setBusy(true);
    try {
      await beginSession(token.trim());
      onLoggedIn();
    } catch (thrown) {
      setError(getErrorMessage(thrown));
    } finally {
      setBusy(false);
      setToken("");
    }
  };

  return (
    <main className="grid h-dvh place-items-center p-4">
      <form onSubmit={submit} className="grid w-full max-w-sm gap-3 rounded-md border border-line bg-panel p-4">
        <h1 className="text-base font-bold">Raftly</h1>
        {note && (
          <p role="status" className="text-candidate">
            {note}
          </p>
        )}
        <label className="grid gap-1 font-medium">
          Token
          <input
            type="password"
            value={token}
            autoComplete="current-password"
            onChange={(event) => setToken(event.target.value)}
            className="rounded-md border border-line bg-page px-2 py-1.5 font-mono"
          />
        </label>
        <p className="text-xs text-muted">
          This node requires an access token. Viewing the page takes the role read; the controls also need write,
          operate and chaos.
        </p>
        {error && (
          <p role="alert" className="text-down">
            {error}
          </p>
        )}
        <Button type="submit" variant="primary" busy={busy} disabled={token.trim() === ""}>
          Log in
        </Button>
      </form>
    </main>
  );
}

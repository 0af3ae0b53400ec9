import { createContext, useEffect, useState, type ReactNode } from "react";
import { endSession, readSession, type Session } from "@/api/session";
import { TokenForm } from "@/app/TokenForm";
import { forgetTab, readLogin, writeLogin } from "@/state/persistence";
import { SessionContext } from "@/state/session";

// The login after the user has logged out, until the node confirms it. Only the node can invalidate the cookie.
const LOGGING_OUT = "logging out";
// A restart or a new token file can end the session or change what it may do, and no event says so.
const CHECK_INTERVAL_MS = 2_000;

export const LogOutContext = createContext<() => void>(() => undefined);

// Shows a login form instead of `children` until the user has entered a valid access token. Whenever somebody logs in
// or out in any tab, `children` lose their state.
export function SessionGate({ children }: { children: ReactNode }) {
  const [login, setLogin] = useState(readLogin);
  useEffect(() => {
    const follow = () => setLogin(readLogin());
    // A page that returns from the browser's history has missed the events of the storage.
    for (const event of ["storage", "pageshow"]) addEventListener(event, follow);
    return () => ["storage", "pageshow"].forEach((event) => removeEventListener(event, follow));
  }, []);
  const [change] = useState(() => (next = String(Math.random())) => {
    writeLogin(next);
    setLogin(next);
  });
  return (
    <LogOutContext.Provider value={() => change(LOGGING_OUT)}>
      <Login key={login} loggingOut={login === LOGGING_OUT} onChange={change}>
        {children}
      </Login>
    </LogOutContext.Provider>
  );
}

function Login({ loggingOut, onChange, children }: { loggingOut: boolean; onChange(): void; children: ReactNode }) {
  // Undefined until the first request has ended; null if no request has succeeded yet.
  const [session, setSession] = useState<Session | null>();
  const [wasLoggedIn, setWasLoggedIn] = useState(false);
  if (session?.name && !wasLoggedIn) setWasLoggedIn(true);

  useEffect(() => {
    const abort = new AbortController();
    let timer: ReturnType<typeof setTimeout>;
    const check = async () => {
      try {
        if (loggingOut) return await endSession(abort.signal).then(() => onChange());
        setSession(await readSession(abort.signal));
      } catch {
        if (abort.signal.aborted) return;
        setSession((before) => before ?? null);
      }
      timer = setTimeout(check, CHECK_INTERVAL_MS);
    };
    void check();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [loggingOut, onChange]);

  const locked = loggingOut || (!!session?.required && session.name === "");
  useEffect(() => {
    if (locked) forgetTab();
  }, [locked]);

  if (locked) {
    const note = loggingOut
      ? "The node has not confirmed the logout yet, so the session may still be valid. This page keeps trying."
      : wasLoggedIn && "Your session has ended, for example because the node has restarted.";
    return <TokenForm note={note} onLoggedIn={onChange} />;
  }
  return session !== undefined && <SessionContext.Provider value={session}>{children}</SessionContext.Provider>;
}

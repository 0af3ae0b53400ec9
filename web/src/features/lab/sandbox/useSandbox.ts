// The state of the sandbox: the user's setup, the simulated run of that setup, and the clock that plays the run.
import { useCallback, useLayoutEffect, useState } from "react";
import { call } from "@/api/engine";
import { MAX_FRAME_MS, prefersReducedMotion } from "@/features/lab/player/useClock";
import { Recording, type CheckedTrace } from "@/features/lab/sandbox/recording";
import {
  durationFor,
  END_MS,
  experimentOf,
  formatFragment,
  lastActionTime,
  REACTION_MS,
  withActionsAt,
  type Setup,
  type UntimedAction,
} from "@/features/lab/sandbox/setup";
import { useTask } from "@/features/lab/tasks/useTask";

interface Session {
  setup: Setup;
  t: number;
  // The end of the timeline: the latest time that the user has seen, or the time of the last action.
  reached: number;
  // The session just before the user's latest change.
  previous?: Session;
}

const sessionOf = (setup: Setup, t: number): Session => ({ setup, t, reached: Math.max(t, lastActionTime(setup)) });

// Saves a setup in the URL, so that the run survives a reload.
const save = (setup: Setup, t: number) =>
  void formatFragment(setup, t).then((fragment) => history.replaceState(null, "", fragment));

function movedTo(session: Session, time: number): Session {
  const t = Math.max(0, Math.min(END_MS, time));
  return { ...session, t, reached: Math.max(session.reached, t) };
}

export function useSandbox(start: { setup: Setup; t: number }) {
  const [session, setSession] = useState(() => sessionOf(start.setup, start.t));
  const [wantsToPlay, setPlaying] = useState(() => start.t === 0 && !prefersReducedMotion());
  const [slowdown, setSlowdown] = useState(40);
  const [run, setRun] = useState<{ setup: Setup; recording: Recording }>();
  const { setup, t, reached, previous } = session;

  const task = useTask();
  const duration = durationFor(reached);
  const simulate = useCallback(() => {
    const input = JSON.stringify({ ...experimentOf(setup, duration), trace_cores: true });
    task.start(
      "Simulating",
      async (options) => new Recording((await call<CheckedTrace>(["run"], input, options))[0]),
      (recording) => setRun({ setup, recording }),
    );
  }, [setup, duration, task.start]);
  useLayoutEffect(simulate, [simulate]);

  // The clock waits for the engine, so that the page never shows events that the latest action has made obsolete.
  const simulatedUntil = run?.setup === setup ? run.recording.diagram.duration - 1 : -1;
  const playing = wantsToPlay && t < END_MS;
  const advancing = playing && t < simulatedUntil;
  useLayoutEffect(() => {
    if (!advancing) return;
    let last: number | undefined;
    let frame = requestAnimationFrame(function advance(now) {
      const elapsed = Math.min(now - (last ?? now), MAX_FRAME_MS) / slowdown;
      last = now;
      setSession((old) => (old.setup === setup ? movedTo(old, Math.min(old.t + elapsed, simulatedUntil)) : old));
      frame = requestAnimationFrame(advance);
    });
    return () => cancelAnimationFrame(frame);
  }, [advancing, slowdown, setup, simulatedUntil]);

  const change = useCallback((next: Setup, time: number) => {
    setSession((old) => ({ ...movedTo(sessionOf(next, 0), time), previous: old }));
    save(next, time);
  }, []);
  const undo =
    previous &&
    (() => {
      setPlaying(false);
      setSession(previous);
      save(previous.setup, previous.t);
    });

  const act = (actions: UntimedAction[]) => {
    // Just after the cluster's size has changed, the page still shows the old nodes, and some may no longer exist.
    if (run?.setup.nodes !== setup.nodes) return;
    const next = withActionsAt(setup, t, actions);
    change(next, lastActionTime(next) + REACTION_MS);
  };
  const seek = (time: number) => {
    setPlaying(false);
    setSession((old) => movedTo(old, time));
  };
  const busy = t > simulatedUntil;
  const recording = run?.recording;
  const simulated = new Set(run?.setup.actions);
  const pending = setup.actions.filter((action) => action.at_ms <= t && !simulated.has(action));
  return {
    ...session,
    pending,
    recording,
    task,
    busy,
    playing,
    slowdown,
    simulate,
    setPlaying,
    setSlowdown,
    change,
    undo,
    act,
    seek,
  };
}

export type Sandbox = ReturnType<typeof useSandbox>;

// The state of a search for a bug: the results of the seeds, and the shrinking and the story of a seed that fails.
import { useEffect, useRef, useState } from "react";
import { NoResultError, runDocument } from "@/api/engine";
import { shrinkSeed, type SeedResult, type ShrinkProgress } from "@/api/engine/seeds";
import type { Story } from "@/api/story";
import { findFailingSeed } from "@/features/lab/seeds/search";
import { messageOf } from "@/features/lab/tasks/useTask";

export interface SearchState {
  phase: "idle" | "searching" | "shrinking" | "stopped" | "done";
  // The result of seed n is at index n - 1. The list has gaps while workers are still busy with lower seeds.
  results: (SeedResult | undefined)[];
  failure?: SeedResult | undefined;
  shrinking?: ShrinkProgress;
  story?: Story;
  error?: string;
}

export interface Search extends SearchState {
  // Runs the seeds from `first` on, and keeps the results of lower seeds.
  start: (first: number) => void;
  stop: () => void;
}

// `off` names the protections that are off. It must not change; a new choice needs a new component.
export function useSearch(off: string[]): Search {
  const [state, setState] = useState<SearchState>({ phase: "idle", results: [] });
  const running = useRef<AbortController>();
  useEffect(() => () => running.current?.abort(), []);

  async function run(first: number, controller: AbortController) {
    const { signal } = controller;
    const update = (change: Partial<SearchState>) => signal.aborted || setState((old) => ({ ...old, ...change }));
    const results = state.results.slice(0, first - 1);
    setState({ phase: "searching", results: [...results] });
    try {
      const failure = await findFailingSeed(first, off, signal, (result) => {
        results[result.seed - 1] = result;
        update({ results: [...results] });
      });
      // Faster workers have run some higher seeds. Dropping those makes the figures the same on every computer.
      update({ failure, results: results.slice(0, failure?.seed), phase: failure?.experiment ? "shrinking" : "done" });
      if (!failure?.experiment) return;
      const experiment = await shrinkSeed(failure.experiment, signal, (shrinking) => update({ shrinking }));
      update({ story: await runDocument({ compare: [], experiment }, { signal }), phase: "done" });
    } catch (error) {
      // There is nothing to shrink if the lab's checkers do not see the violation that the simulator has found.
      update(error instanceof NoResultError ? { phase: "done" } : { phase: "stopped", error: messageOf(error) });
      controller.abort();
    }
  }

  return {
    ...state,
    start: (first) => {
      running.current?.abort();
      void run(first, (running.current = new AbortController()));
    },
    stop: () => {
      running.current?.abort();
      setState((old) => ({ ...old, phase: "stopped" }));
    },
  };
}

import { useMemo } from "react";
import { shorten, shortNames } from "@/components/shorten";
import { useSelector } from "@/state/hooks";

// Returns a function that shortens a node's id to at most `length` characters. Each member of the cluster gets a
// different result.
export function useShortName(length: number): (id: string) => string {
  const joinedIds = useSelector((state) => state.clusterState.cluster?.nodes.map(({ id }) => id).join("\n") ?? "");
  return useMemo(() => {
    const ids = joinedIds.split("\n");
    const names = shortNames(ids, length);
    return (id) => names[ids.indexOf(id)] ?? shorten(id, length);
  }, [joinedIds, length]);
}

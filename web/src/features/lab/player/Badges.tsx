// Shows a badge for each protection that is off in a run, and for each that only the other run lacks.
import { memo } from "react";
import type { Protection } from "@/api/lab";
import { classNames } from "@/components/classNames";
import type { Details } from "@/features/lab/player/details";

interface BadgesProps {
  off: string[];
  // The protections in which the two runs differ. Their badges stand out.
  compare: string[];
  protections: Protection[] | undefined;
  explained: Details["explained"];
}

export const Badges = memo(function Badges({ off, compare, protections, explained }: BadgesProps) {
  const names = [...new Set([...compare, ...off.filter((name) => !explained || name in explained)])];
  if (names.length === 0) return null;
  return (
    <ul aria-label="Protections" className="flex flex-wrap justify-center gap-1 text-2xs wide:text-sm">
      {names.map((name) => {
        const protection = protections?.find((one) => one.name === name);
        const isOff = off.includes(name);
        const style = isOff ? "bg-critical-tint font-semibold text-down" : "bg-healthy-tint font-semibold text-leader";
        return (
          <li
            key={name}
            title={protection?.explanation}
            className={classNames(
              "rounded-full px-[0.7em] py-0.5",
              compare.includes(name) ? style : "bg-raised text-muted",
            )}
          >
            {explained?.[name] ?? protection?.words ?? name.replaceAll("_", " ")}: {isOff ? "off" : "on"}
          </li>
        );
      })}
    </ul>
  );
});

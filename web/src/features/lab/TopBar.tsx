// The bar at the top of every page of the lab, with links to the other pages.
import type { ReactNode } from "react";
import { host } from "@/api/engine";
import { PATH_PREFIX } from "@/api/pathPrefix";
import { classNames } from "@/components/classNames";
import { FIRST_INCIDENT, pathOf } from "@/features/lab/address/paths";
import { PAGES } from "@/features/lab/pages";

export const INCIDENTS = {
  name: FIRST_INCIDENT,
  title: "Incidents",
  description: "Replay failures of real systems, with and without the rule that prevents them.",
};

export const DESTINATIONS = [...PAGES.slice(0, 1), INCIDENTS, ...PAGES.slice(1)];

function Links({ current }: { current: string }) {
  return (
    <nav aria-label="Pages of the lab" className="flex stacked:order-last stacked:w-full wide:ml-4">
      {DESTINATIONS.map(({ name, title }) => (
        <a
          key={name}
          href={pathOf(name)}
          aria-current={name === current ? "page" : undefined}
          className={classNames(
            "-mb-px flex h-9 items-center justify-center border-b-2 px-2 text-sm font-medium whitespace-nowrap -outline-offset-2 max-wide:flex-auto wide:h-12 wide:px-3",
            name === current ? "border-accent" : "border-transparent text-muted hover:text-ink",
          )}
        >
          {title}
        </a>
      ))}
    </nav>
  );
}

// On a phone, these links do not fit beside a page's own buttons.
function SiteLinks({ crowded }: { crowded: boolean }) {
  const repository = document.querySelector<HTMLMetaElement>('meta[name="raftly-repository"]')?.content;
  const style = classNames(
    "px-2 whitespace-nowrap text-muted hover:text-ink hover:underline",
    crowded && "max-sm:hidden",
  );
  return (
    <>
      <a href={`${PATH_PREFIX}/manual/`} className={style}>
        Documentation
      </a>
      {repository && (
        <a href={repository} className={style}>
          Source
        </a>
      )}
    </>
  );
}

// `current` is the name of the open page. `children` are that page's own buttons.
export function TopBar({ current, children }: { current: string; children?: ReactNode }) {
  return (
    <header className="flex shrink-0 flex-wrap items-center gap-x-2 border-b border-line bg-panel px-3">
      {host !== "file" && (
        <a href={`${PATH_PREFIX}/`} title="Home" className="shrink-0">
          <img src={`${PATH_PREFIX}/favicon.svg`} alt="Home" className="size-6" />
        </a>
      )}
      <p className="text-base leading-[2.9375rem] font-bold whitespace-nowrap">
        Raftly <span className="font-normal text-muted">lab</span>
      </p>
      {host !== "file" && <Links current={current} />}
      <div className="ml-auto flex items-center gap-2">
        {host === "site" && <SiteLinks crowded={Boolean(children)} />}
        {children}
      </div>
    </header>
  );
}

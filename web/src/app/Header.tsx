import { PATH_PREFIX } from "@/api/pathPrefix";
import { ConnectionMark } from "@/app/ConnectionMark";
import { FaultsMark } from "@/app/FaultsMark";
import { go, TABS, type Route } from "@/app/route";
import { SessionMark } from "@/app/SessionMark";
import { ThemeChoice } from "@/app/ThemeChoice";
import { Tabs } from "@/components/Tabs";

export function Header({ route }: { route: Route }) {
  return (
    <header className="flex shrink-0 flex-wrap items-center gap-x-3 border-b border-line bg-panel px-3">
      <img src={`${PATH_PREFIX}/favicon.svg`} alt="" className="size-6" />
      <h1 className="text-base leading-11 font-bold">Raftly</h1>
      <Tabs
        label="Dashboard"
        tabs={TABS}
        selected={route.tab}
        onSelect={(tab) => go(tab, route.items[tab])}
        prefix="tab"
        className="self-stretch max-wide:order-last max-wide:-mx-2 max-wide:grow max-wide:basis-full max-wide:overflow-x-auto max-sm:text-xs wide:ml-2 wide:*:px-2.5"
      />
      <div className="ml-auto flex min-w-0 flex-wrap items-center justify-end gap-x-2">
        <ConnectionMark />
        <SessionMark />
        <FaultsMark />
        <a href={`${PATH_PREFIX}/lab`} className="rounded-md px-1.5 py-1 text-accent hover:underline">
          Lab
        </a>
        <ThemeChoice />
      </div>
    </header>
  );
}

import { Suspense } from "react";
import { Spinner } from "@/components/Spinner";
import { lazyWithFallback } from "@/components/lazyWithFallback";
import { go, TABS, type Route } from "@/app/route";
import { ChaosTab } from "@/features/chaos/ChaosTab";
import { ScenariosTab } from "@/features/scenarios/ScenariosTab";
import { SettingsTab } from "@/features/settings/SettingsTab";

// Load these tabs lazily from a separate script, so that the state of the cluster appears sooner.
const KvTab = lazyWithFallback(async () => (await import("@/app/lazyTabs")).KvTab);
const MembersTab = lazyWithFallback(async () => (await import("@/app/lazyTabs")).MembersTab);

const PANELS = { scenarios: ScenariosTab, chaos: ChaosTab, kv: KvTab, members: MembersTab, settings: SettingsTab };

// The controls of every tab except Overview. Hidden tabs stay mounted, so that they keep what was typed into them.
export function Controls({ route }: { route: Route }) {
  return (
    <div className="flex min-h-0 flex-1 flex-col overflow-hidden rounded-lg border border-line bg-panel">
      {TABS.map(({ id, title }) => {
        if (id === "overview") return null;
        const Panel = PANELS[id];
        const followsFocus = id === "settings";
        return (
          <div
            key={id}
            id={`tab-${id}`}
            role="tabpanel"
            aria-labelledby={`tab-${id}-tab`}
            hidden={id !== route.tab}
            className="@container relative min-h-0 flex-1 overflow-y-auto"
          >
            <h2 className="sr-only">{title}</h2>
            <Suspense
              fallback={
                <p className="flex items-center gap-2 p-3 text-muted">
                  <Spinner /> Loading
                </p>
              }
            >
              <Panel
                selected={route.items[id]}
                onSelect={(item: string) => go(id, item, followsFocus)}
                active={id === route.tab}
              />
            </Suspense>
          </div>
        );
      })}
    </div>
  );
}

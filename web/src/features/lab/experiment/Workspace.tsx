// The layout of the lab: a sidebar next to the simulation's result. A narrow window shows only one of them at a time.
import { useState } from "react";
import { classNames } from "@/components/classNames";
import { Tabs } from "@/components/Tabs";
import { Article } from "@/features/lab/experiment/Article";
import { Header } from "@/features/lab/experiment/Header";
import { RunStatus } from "@/features/lab/experiment/RunStatus";
import { PANES, Sidebar, type Pane } from "@/features/lab/experiment/Sidebar";
import type { Lab } from "@/features/lab/experiment/useLab";

const NARROW_PANES = [{ id: "run", title: "Run" }, ...PANES] as const;

export function Workspace({ lab }: { lab: Lab }) {
  const [pane, setPane] = useState<Pane>("incidents");
  const [showsRun, setShowsRun] = useState(true);
  const choose = (id: Pane | "run") => {
    setShowsRun(id === "run");
    if (id !== "run") setPane(id);
  };
  return (
    <div data-shows-run={showsRun || undefined} className="flex h-dvh flex-col">
      <Header lab={lab} />
      <div className="flex min-h-0 flex-1 low:order-last">
        <main
          key={lab.subject}
          className={classNames("relative min-w-0 overflow-y-auto bg-panel wide:flex-1", showsRun && "flex-1")}
        >
          {!showsRun && <h1 className="sr-only wide:hidden">{lab.heading}</h1>}
          <div className={showsRun ? "" : "max-wide:hidden"}>
            <Article lab={lab} />
          </div>
        </main>
        <aside
          aria-label="Sidebar"
          className={classNames(
            "order-first flex min-w-0 flex-col border-line max-wide:flex-1 wide:w-76 wide:shrink-0 wide:border-r",
            showsRun && "max-wide:hidden",
          )}
        >
          <Tabs
            label="Sidebar"
            prefix="pane"
            tabs={PANES}
            selected={pane}
            onSelect={setPane}
            className="border-b border-line px-2 max-wide:hidden"
          />
          {!showsRun && (
            <div className="empty:hidden wide:hidden">
              <RunStatus lab={lab} />
            </div>
          )}
          <div
            id={`pane-${pane}`}
            role="tabpanel"
            aria-labelledby={`pane-${pane}-tab`}
            className="relative min-h-0 flex-1 overflow-y-auto"
          >
            <Sidebar lab={lab} pane={pane} onOpened={() => setShowsRun(true)} />
          </div>
        </aside>
      </div>
      <nav
        aria-label="Parts of the lab"
        className="flex border-t border-line bg-panel wide:hidden low:border-t-0 low:border-b"
      >
        {NARROW_PANES.map(({ id, title }) => {
          const current = id === (showsRun ? "run" : pane);
          return (
            <button
              key={id}
              type="button"
              aria-current={current}
              onClick={() => choose(id)}
              className={classNames(
                "-mt-px flex-1 border-t-2 py-3 font-medium low:mt-0 low:border-t-0 low:border-b-2 low:py-1.5",
                current ? "border-accent" : "border-transparent text-muted",
              )}
            >
              {title}
            </button>
          );
        })}
      </nav>
    </div>
  );
}

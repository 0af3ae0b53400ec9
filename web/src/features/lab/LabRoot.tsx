// Shows the page of the lab that the URL names. Any name that is not in the list of pages is taken for an incident.
import { Suspense, useEffect, useState } from "react";
import { lazyWithFallback } from "@/components/lazyWithFallback";
import { nameInPath } from "@/features/lab/address";
import { LabPage } from "@/features/lab/LabPage";
import { PAGES, type Page } from "@/features/lab/pages";
import { LAB_PATH } from "@/features/lab/paths";
import { TopBar } from "@/features/lab/TopBar";

function LazyPage({ page }: { page: Page }) {
  const [Content] = useState(() => lazyWithFallback(page.load));
  useEffect(() => void (document.title = `${page.title} · Raftly lab`), [page]);
  return (
    <div className="flex h-dvh flex-col">
      <TopBar current={page.name} />
      <main className="relative min-h-0 flex-1 overflow-y-auto bg-panel">
        <Suspense fallback={<p className="appears-late p-4 text-muted">Loading…</p>}>
          <Content />
        </Suspense>
      </main>
    </div>
  );
}

export function LabRoot() {
  const name = nameInPath(new URL(location.href), LAB_PATH);
  const page = PAGES.find((page) => page.name === name);
  return page ? <LazyPage page={page} /> : <LabPage />;
}

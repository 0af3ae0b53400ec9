import { lazy, type ComponentType } from "react";
import { Button } from "@/components/Button";

// Like React.lazy, but shows an error in place of the component if its script fails to load. That can happen if the
// server was upgraded after the page was opened.
export function lazyWithFallback<Props>(load: () => Promise<ComponentType<Props>>) {
  return lazy(async (): Promise<{ default: ComponentType<Props> }> => {
    try {
      return { default: await load() };
    } catch {
      return { default: LoadError };
    }
  });
}

function LoadError() {
  return (
    <div role="alert" className="space-y-2 p-3">
      <p>This part of the page could not be loaded.</p>
      <Button onClick={() => location.reload()}>Reload page</Button>
    </div>
  );
}

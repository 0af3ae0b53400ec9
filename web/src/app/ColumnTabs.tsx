import { Tabs } from "@/components/Tabs";
import { addressOf, type Column, type Route } from "@/app/route";

const COLUMNS: { id: Column; title: string }[] = [
  { id: "cluster", title: "Cluster" },
  { id: "controls", title: "Controls" },
  { id: "timeline", title: "Timeline" },
];

// A narrow window shows only one of the dashboard's three columns. These tabs let the user choose which.
export function ColumnTabs({ column, route }: { column: Column; route: Route }) {
  const show = (id: Column) => {
    location.hash = id === "controls" ? addressOf(route.tab, route.items[route.tab]) : `#/${id}`;
  };
  return (
    <Tabs
      label="Columns"
      tabs={COLUMNS}
      selected={column}
      onSelect={show}
      prefix="column"
      className="border-t border-line bg-panel px-2 pb-[env(safe-area-inset-bottom)] wide:hidden"
    />
  );
}

// Lists the incidents in a suggested reading order. The user can search the list, or group it by rule or by system.
import { useEffect, useRef, useState } from "react";
import type { Incident, Protection } from "@/api/lab";
import { Button } from "@/components/Button";
import { classNames } from "@/components/classNames";
import { grouped, ORDERS, type Order } from "@/features/lab/catalogue/catalogueOrder";
import { search } from "@/features/lab/catalogue/search";
import { INPUT } from "@/features/lab/editor/Labelled";

interface CatalogueProps {
  incidents: Incident[];
  protections: Protection[];
  chosen: string | undefined;
  onChoose: (name: string) => void;
  onEmpty: () => void;
  onRandom: () => void;
}

export function Catalogue({ incidents, protections, chosen, onChoose, onEmpty, onRandom }: CatalogueProps) {
  const [order, setOrder] = useState<Order>("first");
  const [query, setQuery] = useState("");
  const list = useRef<HTMLDivElement>(null);
  useEffect(() => {
    list.current?.querySelector('[aria-current="true"]')?.scrollIntoView?.({ block: "nearest" });
  }, [chosen, order]);
  const found = search(incidents, protections, query);
  const entry = (incident: Incident) => (
    <li key={incident.name}>
      <button
        type="button"
        aria-current={chosen === incident.name}
        onClick={() => onChoose(incident.name)}
        className={classNames(
          "w-full rounded-md px-2.5 py-2 text-left",
          chosen === incident.name ? "bg-panel shadow-sm ring-1 ring-line" : "hover:bg-panel/60",
        )}
      >
        <span className={classNames("block", chosen === incident.name && "font-semibold")}>{incident.title}</span>
        <span className="block text-xs text-muted">{incident.real ? incident.headline : "A constructed example"}</span>
      </button>
    </li>
  );
  return (
    <div className="flex h-full flex-col">
      <div className="grid grid-cols-[1fr_6.5rem] gap-1.5 p-3 pb-1">
        <input
          type="search"
          aria-label="Search incidents"
          placeholder="Search: fsync, etcd…"
          className={INPUT}
          value={query}
          onChange={(event) => setQuery(event.target.value)}
        />
        <select
          aria-label="Sort incidents"
          className={INPUT}
          value={order}
          onChange={(event) => setOrder(event.target.value as Order)}
        >
          {ORDERS.map(([value, words]) => (
            <option key={value} value={value}>
              {words}
            </option>
          ))}
        </select>
      </div>
      <p role="status" className="px-3 pt-1 text-xs text-muted empty:hidden">
        {query.trim() ? `${found.length} of ${incidents.length} incidents match.` : null}
      </p>
      <div ref={list} className="min-h-0 flex-1 overflow-y-auto px-3 py-2">
        {grouped(found, protections, order).map(([heading, members]) => (
          <div key={heading}>
            {heading && <h2 className="px-2.5 pt-3 pb-1 text-xs font-semibold text-muted">{heading}</h2>}
            <ul>{members.map(entry)}</ul>
          </div>
        ))}
      </div>
      <div className="grid grid-cols-2 gap-1.5 border-t border-line p-3">
        <Button onClick={onEmpty}>New experiment</Button>
        <Button onClick={onRandom}>Random faults</Button>
      </div>
    </div>
  );
}

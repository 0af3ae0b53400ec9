import { useEffect, useState } from "react";
import { applyHash, initialRoute, type Route } from "@/app/route";

// Returns the route in the page's URL, and updates it when the URL changes.
export function useRoute(): Route {
  const [route, setRoute] = useState(() => applyHash(initialRoute, location.hash));

  useEffect(() => {
    const onHashChange = () => setRoute((before) => applyHash(before, location.hash));
    window.addEventListener("hashchange", onHashChange);
    return () => window.removeEventListener("hashchange", onHashChange);
  }, []);

  return route;
}

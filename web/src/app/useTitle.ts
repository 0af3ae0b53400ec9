import { useEffect } from "react";
import { HEALTH_STYLES } from "@/components/healthStyles";
import { useSelector } from "@/state/hooks";
import { shownHealth } from "@/state/state";

// Puts the cluster's health into the title of the browser tab, where it is visible while another tab is in front.
export function useTitle(): void {
  const { glyph, word } = useSelector((state) => HEALTH_STYLES[shownHealth(state)]);
  useEffect(() => {
    document.title = `${glyph} ${word} · Raftly`;
    return () => void (document.title = "Raftly");
  }, [glyph, word]);
}

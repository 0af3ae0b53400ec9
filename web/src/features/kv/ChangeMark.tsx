import { useEffect, useState } from "react";

const HIGHLIGHT_MS = 1_600;

// Briefly highlights a changed key in the key list. The highlight is an overlay, so it does not affect the layout.
export function ChangeMark() {
  const [visible, setVisible] = useState(true);
  useEffect(() => {
    const timer = setTimeout(() => setVisible(false), HIGHLIGHT_MS);
    return () => clearTimeout(timer);
  }, []);
  return (
    visible && <span aria-hidden="true" data-changed className="highlighted pointer-events-none absolute inset-0" />
  );
}

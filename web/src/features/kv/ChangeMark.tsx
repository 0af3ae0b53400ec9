import { useEffect, useState } from "react";

const HIGHLIGHT_MS = 1_600;

// Highlights a changed row for a moment. It lies on top of the row, so it does not affect the layout.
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

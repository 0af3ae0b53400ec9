import { useEffect, useState, type ReactNode } from "react";
import { Button } from "@/components/Button";

const CONFIRMATION_MS = 2000;

// Copies a text to the clipboard. Pages served over plain HTTP have no clipboard, so a dialog shows the text there.
export function CopyButton({ text, children }: { text: () => Promise<string>; children: ReactNode }) {
  const [copied, setCopied] = useState(false);
  useEffect(() => {
    if (!copied) return;
    const timer = setTimeout(() => setCopied(false), CONFIRMATION_MS);
    return () => clearTimeout(timer);
  }, [copied]);
  const copy = async () => {
    const value = await text();
    try {
      await navigator.clipboard.writeText(value);
      setCopied(true);
    } catch {
      prompt("The browser does not let this page use the clipboard. Copy the text from here:", value);
    }
  };
  return (
    <Button aria-live="polite" onClick={() => void copy()}>
      {copied ? "Copied" : children}
    </Button>
  );
}

import { useEffect, useState, type ReactNode } from "react";
import { Button } from "@/components/Button";

const CONFIRMATION_MS = 2000;

// Copies a text to the clipboard. If the browser refuses, a dialog shows the text.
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
      if (copyWithCommand(value)) setCopied(true);
      else prompt("The browser does not let this page use the clipboard. Copy the text from here:", value);
    }
  };
  return (
    <Button aria-live="polite" onClick={() => void copy()}>
      {copied ? "Copied" : children}
    </Button>
  );
}

// Pages served over plain HTTP lack navigator.clipboard, but may use this older interface. Returns whether it worked.
function copyWithCommand(text: string): boolean {
  const fill = (event: ClipboardEvent) => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", fill);
  const copied = document.execCommand("copy");
  document.removeEventListener("copy", fill);
  return copied;
}

// The server sends values that are not UTF-8 in Base64.
import { formatBytes } from "@/components/bytes";

// Returns for example "binary, 2.0 KiB". Does not decode the value, because a list may have many large ones.
export function describeBinary(base64: string): string {
  const padding = base64.endsWith("==") ? 2 : base64.endsWith("=") ? 1 : 0;
  return `binary, ${formatBytes((base64.length / 4) * 3 - padding)}`;
}

export function decodeBase64(base64: string): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
}

export const MAX_TTL_S = 365 * 24 * 3_600;

// Converts a typed number of seconds to ms. Returns undefined for an empty text, and NaN for an invalid one.
export function parseTtl(text: string): number | undefined {
  if (text.trim() === "") return undefined;
  return /^\d+$/.test(text.trim()) && Number(text) <= MAX_TTL_S ? Number(text) * 1000 : NaN;
}

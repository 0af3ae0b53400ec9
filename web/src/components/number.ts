// Checks whole numbers that a user types.

export interface Range {
  min: number;
  max: number;
}

// Returns undefined if `text` is a whole number in the range. Otherwise returns a hint such as "from 1 to 5".
export function validateNumber(text: string, { min, max }: Range): string | undefined {
  if (!/^\d+$/.test(text.trim())) return `a whole number from ${min} to ${max}`;
  const value = Number(text);
  return value < min || value > max ? `from ${min} to ${max}` : undefined;
}

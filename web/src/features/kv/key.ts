export const MAX_KEY_BYTES = 1024;

export function byteLength(key: string): number {
  return new TextEncoder().encode(key).length;
}

// Returns why the server would reject the key, or undefined if it is valid.
export function validateKey(key: string): string | undefined {
  if (hasLoneSurrogate(key)) return "The key contains an incomplete character";
  if (key === "") return "The key must not be empty";
  return byteLength(key) > MAX_KEY_BYTES ? `The key must have at most ${MAX_KEY_BYTES} bytes` : undefined;
}

// Whether the text contains half of a surrogate pair. Such text cannot be encoded in UTF-8.
function hasLoneSurrogate(text: string): boolean {
  return /\p{Surrogate}/u.test(text);
}

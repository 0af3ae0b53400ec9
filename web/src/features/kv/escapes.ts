// Converts characters that are invisible or cannot be typed to escapes such as \n, and back.

// Matches control characters, and characters that have no width or change the direction of text. Does not match the
// invisible characters that join letters or emoji.
const HIDDEN = /[\p{Cc}\p{Zl}\p{Zp}\u00ad\u061c\u200b\u200e\u200f\u202a-\u202e\u2060-\u2064\u2066-\u2069\ufeff]/u;
const NAMES: Record<string, string> = { "\n": "\\n", "\r": "\\r", "\t": "\\t", "\0": "\\0" };

export interface Part {
  text: string;
  // Whether `text` contains escapes that stand for invisible characters.
  hidden: boolean;
}

// With `keepLayout`, line breaks and tabs do not count as invisible. Without it, spaces at either end do.
export function partsOf(text: string, keepLayout = false): Part[] {
  const except = keepLayout ? "(?!\\r?\\n|\\t)" : "^\\p{Zs}|\\p{Zs}$|";
  return text
    .split(new RegExp(`((?:${except}${HIDDEN.source})+)`, "u"))
    .map((part, i) =>
      i % 2 === 1 ? { text: [...part].map(nameOf).join(""), hidden: true } : { text: part, hidden: false },
    )
    .filter((part) => part.text !== "");
}

// Returns the start of a key as plain text, with escapes for its invisible characters.
export function keyLabel(key: string): string {
  return partsOf(key)
    .map(({ text }) => text)
    .join("")
    .slice(0, 80);
}

function nameOf(character: string): string {
  return NAMES[character] ?? `\\u{${character.codePointAt(0)!.toString(16)}}`;
}

// Whether the text contains characters that a text field would lose or hide.
export function needsEscapes(text: string): boolean {
  return HIDDEN.test(text.replace(/[\n\t]/g, ""));
}

// Escapes backslashes and invisible characters. Line breaks are not escaped, so that long values stay readable.
export function escapeText(text: string): string {
  return [...text]
    .map((character) => {
      if (character === "\\") return "\\\\";
      return character !== "\n" && HIDDEN.test(character) ? nameOf(character) : character;
    })
    .join("");
}

const ESCAPE = /\\(?:u\{([0-9a-fA-F]{1,6})\}|u([0-9a-fA-F]{4})|([nrt0\\]))|\\/g;
const LETTERS: Record<string, string> = { n: "\n", r: "\r", t: "\t", "0": "\0", "\\": "\\" };

// Replaces escapes by the characters that they stand for. Returns undefined if an escape is invalid.
export function unescapeText(text: string): string | undefined {
  let wrong = false;
  const plain = text.replace(ESCAPE, (_, braced?: string, four?: string, letter?: string) => {
    if (letter !== undefined) return LETTERS[letter]!;
    const code = parseInt(braced ?? four ?? "", 16);
    if (code <= 0x10ffff) return String.fromCodePoint(code);
    wrong = true;
    return "";
  });
  return wrong ? undefined : plain;
}

import { expect, it } from "vitest";
import { escapeText, needsEscapes, partsOf, unescapeText } from "@/features/kv/escapes";

const ODD = [
  "",
  "plain",
  "a\nb\r\n\tc\0",
  "back\\slash \\n",
  "\u007f\u0085\u202e\ufeff",
  "👩‍👩‍👧 日本語",
  '{"a":"\\u0000"}',
];

it.each(ODD)("restores a text that it has escaped: %j", (text) => expect(unescapeText(escapeText(text))).toBe(text));

it("escapes everything that a text field would lose or hide", () => {
  expect(escapeText("a\nb\r\tc\0\u202e\\")).toBe("a\nb\\r\\tc\\0\\u{202e}\\\\");
  expect(ODD.some((text) => needsEscapes(escapeText(text)))).toBe(false);
});

it("detects texts that need escapes", () => {
  expect(["a\nb\tc", "ä 😀", "back\\slash"].some(needsEscapes)).toBe(false);
  expect(["\r", "\0", "a\u200bb", "\u202e", "\u2028"].every(needsEscapes)).toBe(true);
});

it.each([
  ["\\u0041\\u{1f600}\\ud83d\\ude00", "A😀😀"],
  ["\\n\\\\n", "\n\\n"],
  ["\\", undefined],
  ["\\x", undefined],
  ["\\u{110000}", undefined],
  ["\\u12", undefined],
])("unescapes %j", (text, plain) => expect(unescapeText(text)).toBe(plain));

it("replaces only invisible characters", () => {
  expect(partsOf("a\n\tb")).toEqual([
    { text: "a", hidden: false },
    { text: "\\n\\t", hidden: true },
    { text: "b", hidden: false },
  ]);
  expect(partsOf("👩‍👩‍👧 é")).toEqual([{ text: "👩‍👩‍👧 é", hidden: false }]);
  expect(partsOf("a\r\n\tb\\n\0\n", true).map(({ text }) => text)).toEqual(["a\r\n\tb\\n", "\\0", "\n"]);
  expect(partsOf("")).toEqual([]);
});

it("shows a space at either end of a key, but not within it", () => {
  expect(partsOf(" a b ").map(({ text }) => text)).toEqual(["\\u{20}", "a b", "\\u{20}"]);
});

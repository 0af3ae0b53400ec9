import { useState } from "react";
import { escapeText, needsEscapes, unescapeText } from "@/features/kv/escapes";

// Holds the text fields of a form, and a switch that turns escape sequences such as \n on or off for all fields.
export function useEscapes<Name extends string>(initial: Record<Name, string>) {
  const names = Object.keys(initial) as Name[];
  const map = (texts: Record<Name, string>, change: (text: string) => string) =>
    Object.fromEntries(names.map((name) => [name, change(texts[name])])) as Record<Name, string>;

  const [escapes, setEscapes] = useState(() => names.some((name) => needsEscapes(initial[name])));
  const [texts, setTexts] = useState(() => (escapes ? map(initial, escapeText) : initial));
  // Returns the text of a field. If escape sequences are switched on, decodes them; an invalid one yields undefined.
  const plain = (name: Name) => (escapes ? unescapeText(texts[name]) : texts[name]);

  return {
    texts,
    plain,
    setText: (name: Name, text: string) => setTexts((before) => ({ ...before, [name]: text })),
    choice: {
      checked: escapes,
      needed: escapes && names.some((name) => needsEscapes(plain(name) ?? "")),
      onChange(checked: boolean) {
        setTexts(map(texts, checked ? escapeText : (text) => unescapeText(text) ?? text));
        setEscapes(checked);
      },
    },
  };
}

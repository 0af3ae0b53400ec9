// Shows text in which two asterisks on each side make a word bold, as in Markdown.
export function RichText({ text }: { text: string }) {
  return text.split(/\*\*(.+?)\*\*/).map((part, index) => (index % 2 === 0 ? part : <b key={index}>{part}</b>));
}

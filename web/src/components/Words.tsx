// Shows a command or addresses, and wraps only at spaces: browsers would also wrap after the hyphen of a flag. Only a
// word that is longer than a whole line is broken.
export function Words({ text }: { text: string }) {
  return text.split(/(\s+)/).map((part, i) =>
    i % 2 === 1 ? (
      part
    ) : (
      <span key={i} className="inline-block wrap-anywhere">
        {part}
      </span>
    ),
  );
}

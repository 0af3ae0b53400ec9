import { useShortName } from "@/components/useShortName";
import { useSelector } from "@/state/hooks";

const LENGTH = 20;

// Shows a sentence from the server with long node ids shortened, so that the part in which they differ stands out. An
// id that is part of an address or a path stays complete.
export function WithShortNames({ text }: { text: string }) {
  const shortName = useShortName(LENGTH);
  const pattern = useSelector(({ clusterState: { cluster } }) =>
    (cluster?.nodes ?? []).flatMap(({ id }) => (id.length > LENGTH ? [id.replace(/\W/g, "\\$&")] : [])).join("|"),
  );
  if (!pattern) return text;
  return text.split(new RegExp(`(?<![\\w./-])(${pattern})(?![\\w/-]|[.:]\\w)`)).map((part, i) =>
    i % 2 === 0 ? (
      part
    ) : (
      <abbr key={i} title={part} className="font-semibold whitespace-nowrap no-underline">
        {shortName(part)}
      </abbr>
    ),
  );
}

// Describes the real event behind an incident, the rule that prevents the incident, and the sources.
import type { Incident } from "@/api/lab";

export function Background({ incident: { happened, rule, paper, sources } }: { incident: Incident }) {
  return (
    <section aria-label="Background" className="flex max-w-[52rem] flex-col gap-2 leading-relaxed">
      <h2 className="text-lg font-semibold">What really happened</h2>
      <p>{happened}</p>
      <p>
        <b className="font-semibold">The rule:</b> {rule} <span className="text-muted">({paper.join(", ")})</span>
      </p>
      <ul className="flex flex-col gap-1 text-[0.8125rem] wrap-anywhere text-muted">
        {sources.map((source) => {
          const address = /^https?:\/\/\S+/.exec(source)?.[0];
          return (
            <li key={source}>
              {address ? (
                <a className="text-accent underline" href={address} rel="noreferrer" target="_blank">
                  {source}
                </a>
              ) : (
                source
              )}
            </li>
          );
        })}
      </ul>
    </section>
  );
}

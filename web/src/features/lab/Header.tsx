import { host } from "@/api/engine";
import { PATH_PREFIX } from "@/api/pathPrefix";
import { Button } from "@/components/Button";
import { Share } from "@/features/lab/Share";
import { enterFullScreen } from "@/features/lab/story/Lecture";
import type { Lab } from "@/features/lab/useLab";

export function Header({ lab }: { lab: Lab }) {
  const present = () => {
    enterFullScreen();
    lab.navigation.look({ view: "lecture" });
  };
  return (
    <header className="flex h-12 shrink-0 items-center gap-2 border-b border-line bg-panel px-3">
      {host !== "file" && (
        <a href={`${PATH_PREFIX}/`} title="Home" className="shrink-0">
          <img src={`${PATH_PREFIX}/favicon.svg`} alt="Home" className="size-6" />
        </a>
      )}
      <p className="mr-auto text-base font-bold whitespace-nowrap">
        Raftly <span className="font-normal text-muted">lab</span>
      </p>
      {host === "site" && (
        <a href={`${PATH_PREFIX}/manual/`} className="px-2 text-muted hover:text-ink hover:underline max-sm:hidden">
          Documentation
        </a>
      )}
      <Button disabled={!lab.story} onClick={present}>
        Lecture
      </Button>
      {lab.document && <Share lab={lab} document={lab.document} />}
    </header>
  );
}

import { Button } from "@/components/Button";
import { Share } from "@/features/lab/experiment/Share";
import type { Lab } from "@/features/lab/experiment/useLab";
import { enterFullScreen } from "@/features/lab/story/Lecture";
import { INCIDENTS, TopBar } from "@/features/lab/TopBar";

export function Header({ lab }: { lab: Lab }) {
  const present = () => {
    enterFullScreen();
    lab.navigation.look({ view: "lecture" });
  };
  return (
    <TopBar current={INCIDENTS.name}>
      <Button disabled={!lab.story} onClick={present}>
        Lecture
      </Button>
      {lab.document && <Share lab={lab} document={lab.document} />}
    </TopBar>
  );
}

// Presents a story as slides on the full screen. The lecture ends when the user leaves the full screen.
import { useEffect, useRef, type ComponentProps } from "react";
import { Button } from "@/components/Button";
import { Slides } from "@/features/lab/story/Slides";

type LectureProps = Omit<ComponentProps<typeof Slides>, "children"> & { onLeave: () => void };

// If the browser refuses the full screen, as phones may do, the slides fill only the window.
export const enterFullScreen = (): void => void document.documentElement.requestFullscreen?.().catch(() => undefined);

export function Lecture({ onLeave, ...slides }: LectureProps) {
  const leave = useRef(onLeave);
  leave.current = onLeave;
  useEffect(() => {
    const onKey = ({ key }: KeyboardEvent) => key === "Escape" && leave.current();
    const onScreenChange = () => document.fullscreenElement || leave.current();
    addEventListener("keydown", onKey);
    addEventListener("fullscreenchange", onScreenChange);
    return () => {
      removeEventListener("keydown", onKey);
      removeEventListener("fullscreenchange", onScreenChange);
    };
  }, []);
  const end = () => {
    if (document.fullscreenElement) void document.exitFullscreen();
    onLeave();
  };
  return (
    <Slides {...slides}>
      <Button className="py-1!" onClick={end}>
        End the lecture
      </Button>
    </Slides>
  );
}

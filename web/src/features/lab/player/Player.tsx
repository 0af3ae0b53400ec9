// Plays one run of a story, or some of its steps. The picture leaves out whatever the run's trace does not report.
import { useEffect, useLayoutEffect, useMemo, useRef } from "react";
import type { Protection, RunName } from "@/api/lab";
import type { Run, Step, Story } from "@/api/story";
import { classNames } from "@/components/classNames";
import { Badges } from "@/features/lab/player/Badges";
import { exchangeOf } from "@/features/lab/player/exchange";
import { Controls } from "@/features/lab/player/Controls";
import { detailsOf, type Details } from "@/features/lab/player/details";
import { Film } from "@/features/lab/player/film";
import { Picture, type PictureProps } from "@/features/lab/player/Picture";
import { sceneOf, type Scene } from "@/features/lab/player/scene";
import { useClock } from "@/features/lab/player/useClock";
import { useInView } from "@/features/lab/player/useInView";
import { concludingStep, decidingStep } from "@/features/lab/story/rows";
import { StepText } from "@/features/lab/story/StepText";

interface PlayerProps extends Pick<PictureProps, "compact"> {
  story: Story;
  run: RunName;
  // The first and the last step to play. If `to` grows, the player goes on. Without `to`, the player pauses on the
  // harm that the run does.
  from?: number | undefined;
  to?: number | undefined;
  // Without `autoplay`, or with reduced motion, the player opens where it would come to rest.
  autoplay?: boolean;
  // A later step. The picture shows its request, if it has one, with a question mark for an answer.
  asks?: number | undefined;
  // `onStep` reports the current step. Setting `step` to another one pauses the player at the end of that step.
  step?: number | undefined;
  onStep?: (step: number) => void;
  onEnd?: () => void;
  caption?: ((step: Step, index: number) => string) | false;
  // The player is part of a page that scrolls. It then fits itself into the window, with its caption above the picture.
  inArticle?: boolean;
  details?: Partial<Details>;
  // Provides the words of the badges.
  protections?: Protection[] | undefined;
}

const READING_MS_PER_CHARACTER = 40;
const SLIDER_PRECISION_MS = 100;

// Adds the request of the step `asks` to the scene. If steps lie in between, the node that gets the request could
// reveal their result, so the picture does not show that node.
function withQuestion(scene: Scene, film: Film, known: number, asks: number): Scene {
  const moment = film.momentOf(asks);
  const call = film.history.all("call").find(({ position }) => position === moment.step!.events[0]);
  if (!scene.client || asks <= known || call?.attempt !== 1) return scene;
  const exchange = { ...exchangeOf(moment, call), node: asks === known + 1 ? call.node : undefined, answer: "?" };
  return { ...scene, client: { ...scene.client, exchange } };
}

function RunPlayer({ story, played, caption = ({ text }) => text, asks, ...props }: PlayerProps & { played: Run }) {
  const { steps, trace } = played;
  const [from, to] = [props.from ?? 0, props.to ?? steps.length - 1];
  const details = { ...detailsOf(story), ...props.details };
  const film = useMemo(
    () =>
      new Film(
        played,
        details,
        (step, index) => (caption ? caption(step, index).length : 0) * READING_MS_PER_CHARACTER,
      ),
    [played, JSON.stringify(details)],
  );
  const [begin, end] = [film.beginOf(from) + 1, film.stops[to]!];
  const run = played === story.off ? "off" : "on";
  const rest = film.stops[props.to ?? concludingStep(story, run) ?? to]!;
  const box = useRef<HTMLDivElement>(null);
  const inView = useInView(box, props.inArticle ? 0.99 : 0.5);
  const showPicture = () => box.current!.scrollIntoView({ block: "nearest" });
  const { time, playing, setPlaying, seek } = useClock(film, [begin, rest, end], props.autoplay ?? false, inView);
  const [index, { count, t }] = [film.stepAt(time), film.clockAt(time)];
  const [ended, rests] = [time >= end, !playing && time === film.stops[index]];
  const scene = useMemo(() => {
    const now = sceneOf(film.momentOf(index, count));
    return ended && asks !== undefined ? withQuestion(now, film, to, asks) : now;
  }, [film, index, count, ended, asks]);
  const room = useMemo(
    () => steps.slice(from, to + 1).map((_, at) => sceneOf(film.momentOf(from + at))),
    [film, from, to],
  );

  // `room` is only an estimate. If a scene needs more, the page follows, so that a picture that is in view stays there.
  const height = useRef(Infinity);
  useLayoutEffect(() => {
    const { clientHeight } = box.current!;
    if (props.inArticle && inView && clientHeight > height.current) showPicture();
    height.current = clientHeight;
  }, [scene]);
  useEffect(() => props.onStep?.(index), [index]);
  useEffect(() => void (ended && props.onEnd?.()), [ended, end, film]);
  useEffect(
    () => void (props.step !== undefined && props.step !== index && seek(film.stops[props.step] ?? end)),
    [props.step],
  );

  const flights = rests ? film.flightsAfter(index) : film.flightsAt(time);
  const length = Math.ceil((end - begin) / SLIDER_PRECISION_MS) * SLIDER_PRECISION_MS;
  const deciding = decidingStep(story, run);
  const marks = film.stops.slice(from, to + 1).map((stop, at) => (
    <circle
      key={at}
      cx={`${(100 * (stop - begin)) / (end - begin)}%`}
      cy={4}
      r={from + at === deciding ? 4 : 2.5}
      className={steps[from + at]!.bad ? "fill-down" : from + at === deciding ? "fill-delayed" : "fill-muted"}
    >
      {from + at === deciding && <title>Here the two runs part.</title>}
    </circle>
  ));
  const step = steps[index]!;
  const number = props.to === undefined ? `Step ${step.number}:` : `${index - from + 1}/${to - from + 1}`;
  // An invisible copy of the longest caption reserves the room for all others.
  const [longest] = caption ? steps.map(caption).sort((a, b) => b.length - a.length) : [];
  return (
    <div
      ref={box}
      data-player={playing ? "playing" : "paused"}
      data-in-article={props.inArticle}
      className="flex min-h-0 flex-col gap-2 low:gap-1"
    >
      <Badges
        off={trace.experiment.off}
        compare={story.document.compare}
        protections={props.protections}
        explained={details.explained}
      />
      <Picture compact={props.compact} scene={scene} room={room} t={t} flights={flights} />
      {/* The controls stay in the window, unless they could cover a picture that is playing. */}
      <div
        role="group"
        aria-label="Playback"
        className={classNames(
          "-my-1 flex justify-center bg-panel py-1 *:max-w-xl",
          !(props.inArticle && playing) && "sticky bottom-0",
        )}
      >
        <Controls
          unit="step"
          playing={playing}
          ended={ended}
          onPlay={(plays) => {
            setPlaying(plays);
            if (plays) showPicture();
          }}
          onStep={(direction) => {
            seek(film.stops[direction < 0 ? index - 1 : rests ? index + 1 : index] ?? direction * end);
            showPicture();
          }}
          time={ended ? length : time - begin}
          length={length}
          precision={SLIDER_PRECISION_MS}
          timeText={props.to === undefined ? `Step ${step.number}` : `Step ${index - from + 1} of ${to - from + 1}`}
          onSeek={(offset) => seek(begin + offset)}
          marks={marks}
        />
      </div>
      {caption && (
        <p
          aria-live="polite"
          data-longest={`Step 00: ${longest}`}
          className={classNames(
            "mx-auto grid w-full max-w-2xl text-center text-sm before:invisible before:font-semibold before:content-[attr(data-longest)] before:[grid-area:1/1] wide:text-base low:text-xs",
            props.inArticle && "order-first low:order-none low:min-h-0 low:overflow-y-auto",
          )}
        >
          <span className="self-center [grid-area:1/1]">
            <span className="mr-1.5 text-muted tabular-nums">{to > from && number}</span>
            <StepText step={{ ...step, text: caption(step, index) }} />
          </span>
        </p>
      )}
    </div>
  );
}

export function Player(props: PlayerProps) {
  const played = props.story[props.run] ?? props.story.on;
  return played.steps.length > 0 ? <RunPlayer {...props} played={played} /> : null;
}

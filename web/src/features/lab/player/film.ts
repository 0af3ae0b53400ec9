// Turns a run into a film. The film keeps the order of all events, but stretches time so that the eye can follow each
// cause to its effect, and hurries through the time between two steps. All times of a film are real milliseconds.
import type { Run, Step } from "@/api/story";
import type { EventType } from "@/api/traceEvents";
import { answerOf } from "@/features/lab/player/exchange";
import type { Details } from "@/features/lab/player/details";
import { FEW_NODES } from "@/features/lab/player/geometry";
import { History, type PlacedEvent } from "@/features/lab/player/history";
import type { Flight } from "@/features/lab/player/marks";
import { isAboutVotes, type Moment } from "@/features/lab/player/moment";
import { messagesOf } from "@/features/lab/player/stepMessages";

const FLIGHT_MS = 700;
const LOSS_SHOWN_MS = 600;
const SYNC_MS = 600;
const REST_MS = 600;
// How long the film stands still after an event of these types.
const PAUSES_MS: Partial<Record<EventType, number>> = {
  campaign: 500,
  process: 500,
  links: 400,
  cut: 500,
  repair: 700,
};
// By how much the film slows down simulated time, and the longest wait that this may cause in one part of a step.
const SLOWDOWN = 8;
const MAX_WAIT_MS = 1300;
const MAX_SKIP_MS = 200;

interface Trip extends Omit<Flight, "progress" | "lost"> {
  // The step in which the trip ends.
  step: number;
  begin: number;
  end: number;
}

export class Film {
  readonly history: History;
  // The time at which each step ends.
  readonly stops: number[] = [];
  // The time of each event.
  private readonly times: number[] = [];
  private readonly trips: Trip[] = [];
  private readonly awaited = new Map<number, Trip>();

  // A step lasts at least as long as `minDuration` says.
  constructor(
    private readonly run: Run,
    private readonly details: Details,
    minDuration: (step: Step, index: number) => number = () => 0,
  ) {
    this.history = new History(run.trace);
    run.steps.forEach((step, index) => {
      const begin = this.beginOf(index);
      this.stops.push(Math.max(this.schedule(step, index) + REST_MS, begin + minDuration(step, index)));
    });
    for (const trip of this.awaited.values()) trip.end = this.stops.at(-1)! + FLIGHT_MS;
  }

  // Gives each event of a step its time, and returns the time at which the last effect is visible.
  private schedule(step: Step, index: number): number {
    const { events } = this.run.trace;
    const span = this.spanOf(index);
    const messages = new Map(messagesOf(this.history, this.details, step).map((one) => [one.event.position, one]));
    const rate = (from: number, to: number, limit: number) =>
      Math.min(SLOWDOWN, limit / ((events[to]?.t ?? Infinity) - (events[Math.max(from - 1, 0)]?.t ?? 0) || 1));
    const waitsForTimer = this.details.timers && isAboutVotes(step);
    const rates = [
      rate(span.since, span.cause, waitsForTimer ? MAX_WAIT_MS : MAX_SKIP_MS),
      rate(span.cause + 1, span.end - 1, MAX_WAIT_MS),
    ];
    let [now, pause, busy, written] = [this.beginOf(index), 0, 0, 0];
    const travel = (trip: Omit<Trip, "step" | "begin" | "end">): Trip => {
      this.trips.push({ ...trip, step: index, begin: now, end: now + FLIGHT_MS });
      return this.trips.at(-1)!;
    };
    for (let position = span.since; position < span.end; position++) {
      const event = { ...events[position]!, position };
      const elapsed = event.t - (events[position - 1]?.t ?? 0);
      if (elapsed > 0) [now, pause] = [now + elapsed * rates[position <= span.cause ? 0 : 1]! + pause, 0];
      const isShown = position >= span.cause && step.kind !== "summary";
      const arriving = this.awaited.get(position);
      if (arriving) {
        Object.assign(arriving, { step: index, end: Math.max(arriving.end, now) });
        // Nothing depends on a lost message, so the film does not wait for it.
        if (event.e === "arrived") now = arriving.end;
        else busy = arriving.end + LOSS_SHOWN_MS;
        this.awaited.delete(position);
      }
      if (isShown && this.details.disks && event.e === "log") written = now;
      if (isShown && event.e === "disk") now = Math.max(now, written + SYNC_MS);
      const answer = isShown && event.e === "answer" && this.answerTrip(event);
      if (answer) {
        now += REST_MS / 2;
        now = travel(answer).end;
      }
      this.times.push(now);
      const message = messages.get(position);
      if (message) {
        const { event: sent, fate, text, tone } = message;
        const ends = { from: sent.from, to: sent.to };
        const trip = travel({
          key: position,
          ...ends,
          text,
          tone,
          doomed: fate?.e === "lost" && fate.why !== "down",
          fails: fate?.e === "lost",
        });
        this.awaited.set(fate?.position ?? -position, trip);
      }
      if (isShown && event.e === "call" && event.node) {
        const text = event.do === "get" ? `${event.key}?` : event.key;
        now = travel({ key: position, from: undefined, to: event.node, text, tone: "client" }).end;
      }
      const isHidden = "role" in event && event.role === "PreCandidate" && step.kind !== "campaign";
      if (isShown && !isHidden)
        pause = Math.max(
          pause,
          PAUSES_MS[event.e === "disk" && event.what === "sync_failed" ? "repair" : event.e] ?? 0,
        );
    }
    return Math.max(now, busy);
  }

  // A client that gives up, or cannot connect, gets no message.
  private answerTrip(answer: PlacedEvent<"answer">) {
    const call = this.history.last("call", answer.position, ({ op }) => op === answer.op);
    if (!call?.node || answer.outcome === "unknown" || answer.down) return undefined;
    return {
      key: answer.position,
      from: call.node,
      to: undefined,
      text: answerOf(call, answer).answer,
      tone: "client" as const,
    };
  }

  private spanOf(index: number) {
    const { cause, end } = this.run.steps[index]!;
    return { since: this.run.steps[index - 1]?.end ?? 0, cause, end };
  }

  beginOf(step: number): number {
    return this.stops[step - 1] ?? 0;
  }

  // The time at which one step ends belongs to that step.
  stepAt(time: number): number {
    const step = this.stops.findIndex((stop) => time <= stop);
    return step < 0 ? this.stops.length - 1 : step;
  }

  // Returns the number of events that have happened, and the simulated time.
  clockAt(time: number): { count: number; t: number } {
    const { since, end } = this.spanOf(this.stepAt(time));
    let count = since;
    while (count < end && this.times[count]! <= time) count++;
    const [last, next] = [this.run.trace.events[count - 1]?.t ?? 0, this.run.trace.events[count]?.t ?? 0];
    const begin = Math.max(this.times[count - 1] ?? 0, this.beginOf(this.stepAt(time)));
    return { count, t: count < end ? last + ((next - last) * (time - begin)) / (this.times[count]! - begin) : last };
  }

  momentOf(index: number, count = this.run.steps[index]!.end): Moment {
    const { history, details, run } = this;
    return {
      history,
      details,
      count,
      since: this.spanOf(index).since,
      step: run.steps[index],
      previous: run.steps[index - 1],
    };
  }

  flightsAt(time: number): Flight[] {
    return this.trips
      .filter(({ begin, end, fails }) => begin <= time && time < end + (fails ? LOSS_SHOWN_MS : 0))
      .map((trip) => ({
        ...trip,
        progress: Math.min(1, (time - trip.begin) / (trip.end - trip.begin)),
        lost: time >= trip.end,
      }));
  }

  // A still picture of a step's end shows the last message that each node has sent to each other node in that step, and
  // beside it a heartbeat that has arrived. A larger cluster has no room for them.
  flightsAfter(step: number): Flight[] {
    const isDone = (trip: Trip) => trip.step === step && trip.tone !== "client" && trip.end <= this.stops[step]!;
    const last = new Map<string, Trip>();
    for (const trip of this.run.trace.nodes.length > FEW_NODES ? [] : this.trips.filter(isDone)) {
      const isHeartbeat = trip.tone === "heartbeat";
      const place = `${trip.from} ${trip.to} ${isHeartbeat && !trip.fails}`;
      if (!isHeartbeat || !last.has(place)) last.set(place, trip);
    }
    const resting = [...last.values()].map((trip) => ({ ...trip, progress: undefined, lost: trip.fails ?? false }));
    return [...resting, ...this.flightsAt(this.stops[step]!)];
  }
}

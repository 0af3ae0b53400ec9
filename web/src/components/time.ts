// Formats a time in the browser's time zone, for example 14:05:09.
export function formatTime(at: number): string {
  return new Date(at).toTimeString().slice(0, 8);
}

// Formats a duration, for example "41 s", "3 min 20 s" or "2 h 5 min".
export function formatDuration(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const [minutes, hours] = [Math.floor(seconds / 60), Math.floor(seconds / 3600)];
  if (seconds < 60) return `${seconds} s`;
  if (minutes < 60) return seconds % 60 === 0 ? `${minutes} min` : `${minutes} min ${seconds % 60} s`;
  return hours < 48 ? `${hours} h ${minutes % 60} min` : `${Math.floor(hours / 24)} days`;
}

export interface Period {
  from: number;
  to: number;
}

// Returns the position of a time on the time axis, from 0 to 100.
export function percentOf(time: number, { from, to }: Period): number {
  return Math.min(100, Math.max(0, (100 * (time - from)) / (to - from)));
}

// Returns the style that puts an absolutely positioned element on the time axis.
export function place({ from, to }: Period, range: Period) {
  return { right: `${100 - percentOf(to, range)}%`, width: `${percentOf(to, range) - percentOf(from, range)}%` };
}

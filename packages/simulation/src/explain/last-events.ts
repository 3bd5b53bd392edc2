import type { Trace } from '../trace.js';
import { type NamedEvent, namedEvents } from './named-events.js';
import { printableLine } from './printable.js';
import { type Band, timelineOf } from './timeline.js';

const TAIL_LINE_COUNT = 30;
const FAULT_COUNT_MAX = 8;
const LOSS_COUNT_MAX = 5;
const SPLIT_COUNT_MAX = 3;
const KIND_COUNTS_MAX = { leader: 4, failure: 6, unanswered: 4, call: 8 } as const;
const LINE_LENGTH_MAX = 300;
const FILE_LOST = /^\S+ \S+: file lost /;
const SPLIT_READ = /^\S+ \S+: reads \d+ of \d+ B/;
const FAULT_END = /^\S+ \S+: (start \d+$|resume$|end of )/;

const CALLS_TITLE = 'calls that were repeated or never answered';

/** The part of an error that says where to look: the calls that went wrong, and the last events. */
export function historyText(trace: Trace): string {
  const { shown, moreCount } = timelineOf(trace).calls.notable();
  const calls = shown.map(({ text }) => printableLine(text, LINE_LENGTH_MAX));
  if (moreCount > 0) calls.push(`… and ${moreCount} more`);
  const list = calls.length === 0 ? '' : `${CALLS_TITLE}:\n${calls.join('\n')}\n`;
  return list + lastEventsText(trace);
}

/** A message without the `historyText` at its end. */
export function withoutHistory(message: string): string {
  return message.split(new RegExp(`\\n(?:${CALLS_TITLE}|last events):\\n`))[0] ?? '';
}

/** The end of the trace for a terminal, after the latest faults, losses and calls that came before it. */
export function lastEventsText(trace: Trace): string {
  const timeline = timelineOf(trace);
  const events = namedEvents(timeline);
  const tailStart = Math.max(0, events.length - TAIL_LINE_COUNT);
  const causes = possibleCauses(timeline.bands, events.slice(0, tailStart));
  const earlier = causes.length === 0 ? [] : [...causes, '…'];
  const tail = events.slice(tailStart).map(({ text }) => text);
  const shown = [...earlier, ...tail].map((line) => printableLine(line, LINE_LENGTH_MAX));
  return shown.length === 0 ? 'last events: none' : `last events:\n${shown.join('\n')}`;
}

/** Each kind has its own limit, so that a frequent one does not displace the others. */
function possibleCauses(bands: readonly Band[], events: readonly NamedEvent[]): string[] {
  const faults = bands.filter(({ kind }) => kind !== 'finished');
  const starts = new Set(faults.map((band) => band.firstLine));
  const ends = new Set(faults.map((band) => band.lastLine));
  const latest = (countMax: number, isWanted: (event: NamedEvent) => boolean): NamedEvent[] =>
    events.filter(isWanted).slice(-countMax);
  // Konsul's own protocols handle split reads, so their calls explain more.
  const hasCalls = events.some(({ kind }) => kind === 'call' || kind === 'unanswered');
  const chosen = new Set([
    ...latest(
      FAULT_COUNT_MAX,
      ({ line = -1, text }) => starts.has(line) || (ends.has(line) && FAULT_END.test(text)),
    ),
    ...latest(LOSS_COUNT_MAX, ({ text }) => FILE_LOST.test(text)),
    ...latest(SPLIT_COUNT_MAX, ({ text }) => !hasCalls && SPLIT_READ.test(text)),
    ...Object.entries(KIND_COUNTS_MAX).flatMap(([wanted, countMax]) =>
      latest(countMax, ({ kind }) => kind === wanted),
    ),
  ]);
  return events.filter((event) => chosen.has(event)).map(({ text }) => text);
}

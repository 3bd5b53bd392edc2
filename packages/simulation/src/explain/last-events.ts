import type { Trace } from '../trace.js';
import { printableLine } from './printable.js';
import { type Band, type KeptLines, timelineOf } from './timeline.js';

const TAIL_LINE_COUNT = 30;
const FAULT_COUNT_MAX = 8;
const LOSS_COUNT_MAX = 5;
const SPLIT_COUNT_MAX = 3;
const LINE_LENGTH_MAX = 300;
const FILE_LOST = /^\S+ \S+: file lost /;
const SPLIT_READ = /^\S+ \S+: reads \d+ of \d+ B/;
const FAULT_END = /^\S+ \S+: (start \d+$|resume$|end of )/;

/** The end of the trace for a terminal, after the latest faults, lost files and split reads that came before it. */
export function lastEventsText(trace: Trace): string {
  const timeline = timelineOf(trace);
  const { firstLine, lines } = timeline.keptLines(Number.POSITIVE_INFINITY);
  const tailStart = Math.max(0, lines.length - TAIL_LINE_COUNT);
  const summaries = new Map<number | undefined, string>();
  for (const { endLine, summary } of timeline.messages) {
    if (summary !== undefined) summaries.set(endLine, ` (${summary})`);
  }
  const tail = lines
    .slice(tailStart)
    .map((line, index) => line + (summaries.get(firstLine + tailStart + index) ?? ''));
  const causes = possibleCauses(timeline.bands, { firstLine, lines: lines.slice(0, tailStart) });
  const earlier = causes.length === 0 ? [] : [...causes, '…'];
  const shown = [...earlier, ...tail].map((line) => printableLine(line, LINE_LENGTH_MAX));
  return shown.length === 0 ? 'last events: none' : `last events:\n${shown.join('\n')}`;
}

/** Each kind has its own limit, so that a frequent one does not displace the others. */
function possibleCauses(bands: readonly Band[], { firstLine, lines }: KeptLines): string[] {
  const faults = bands.filter(({ kind }) => kind !== 'finished');
  const starts = new Set(faults.map((band) => band.firstLine));
  const ends = new Set(faults.map((band) => band.lastLine));
  const latest = (countMax: number, isWanted: (line: string, at: number) => boolean): number[] =>
    lines
      .flatMap((line, index) => (isWanted(line, firstLine + index) ? index : []))
      .slice(-countMax);
  const indexes = new Set([
    ...latest(
      FAULT_COUNT_MAX,
      (line, at) => starts.has(at) || (ends.has(at) && FAULT_END.test(line)),
    ),
    ...latest(LOSS_COUNT_MAX, (line) => FILE_LOST.test(line)),
    ...latest(SPLIT_COUNT_MAX, (line) => SPLIT_READ.test(line)),
  ]);
  return lines.filter((_, index) => indexes.has(index));
}

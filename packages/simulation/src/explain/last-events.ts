import type { Trace } from '../trace.js';
import { printableLine } from './printable.js';
import { timelineOf } from './timeline.js';

const TAIL_LINE_COUNT = 30;
const LOSS_COUNT_MAX = 5;
const LINE_LENGTH_MAX = 300;
const FILE_LOST = /^\S+ \S+: file lost /;

/** The end of the trace for a terminal, after the latest losses of files that came before it. */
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
  const losses = lines.slice(0, tailStart).filter((line) => FILE_LOST.test(line));
  const earlier = losses.length === 0 ? [] : [...losses.slice(-LOSS_COUNT_MAX), '…'];
  const shown = [...earlier, ...tail].map((line) => printableLine(line, LINE_LENGTH_MAX));
  return shown.length === 0 ? 'last events: none' : `last events:\n${shown.join('\n')}`;
}

import { TABLES } from './keys.js';
import { type Context, DONE, type Outcome } from './outcome.js';
import type { Draft, Rows } from './rows.js';

const SPAN_COUNT_MAX = 16;

type Span = readonly [firstMs: number, lastMs: number];

/** One tick of a schedule, by the wall clock. */
export interface Tick {
  /** The interval, or the cron expression with its time zone. */
  readonly rule: string;
  readonly atMs: number;
  /** The tick just before it, if the sender has seen that. */
  readonly previousMs: number | null;
  /** A random name of the request to run it. */
  readonly claim: string;
}

/**
 * The ticks that have run. The last one alone would not do: after a clock has jumped a year ahead and
 * back, it would stop the schedule for that year.
 */
export interface TickHistory {
  readonly last: Tick;
  /** In order. Every jump of the clock and every missed tick begins a new one. */
  readonly spans: readonly Span[];
}

export function historyOf(rows: Rows, schedule: string): TickHistory | undefined {
  const row = rows.get(TABLES.schedules + schedule);
  return row && (JSON.parse(row.value) as TickHistory);
}

export function hasRun(history: TickHistory | undefined, atMs: number): boolean {
  return history?.spans.some((span) => holds(span, atMs)) === true;
}

/** Gives each tick to the first claim, which may be repeated if its answer was lost. */
export function claimTick(
  draft: Draft,
  schedule: string,
  tick: Tick,
  { term }: Context,
): Outcome<'isDone'> {
  const { atMs, previousMs, claim } = tick;
  if (draft.wallTerm !== term || atMs > draft.timeMs + draft.wallOffsetMs)
    return { refusal: 'early' };
  const history = historyOf(draft.rows, schedule);
  if (hasRun(history, atMs))
    return { isDone: history?.last.atMs === atMs && history.last.claim === claim };
  const spans = [...(history?.spans ?? [])];
  const at = spans.filter(([firstMs]) => firstMs < atMs).length;
  const before = spans[at - 1];
  const isNext = before !== undefined && previousMs !== null && holds(before, previousMs);
  if (isNext) spans[at - 1] = [before[0], atMs];
  else spans.splice(at, 0, [atMs, atMs]);
  if (spans.length > SPAN_COUNT_MAX) joinNearest(spans, at);
  draft.put(TABLES.schedules + schedule, JSON.stringify({ last: tick, spans }));
  return DONE;
}

function holds([firstMs, lastMs]: Span, atMs: number): boolean {
  return firstMs <= atMs && atMs <= lastMs;
}

/** Gives up the ticks of the shortest gap, but not those that follow the present span. */
function joinNearest(spans: Span[], present: number): void {
  const gaps = spans
    .slice(1)
    .map(([firstMs], at) =>
      at === present ? Number.POSITIVE_INFINITY : firstMs - (spans[at] as Span)[1],
    );
  const at = gaps.indexOf(Math.min(...gaps));
  spans.splice(at, 2, [(spans[at] as Span)[0], (spans[at + 1] as Span)[1]]);
}

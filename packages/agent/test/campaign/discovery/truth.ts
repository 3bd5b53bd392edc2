import { DETECTION_MS, type Instance } from './layout.js';
import { BOUNDS_MS, DROPS_DEAD, LISTS_WORKING, NEVER_RAISED } from './promises.js';

export interface Span {
  readonly fromMs: number;
  /** Infinity while it lasts. */
  untilMs: number;
}

/** A lookup, from its call to its answer. */
export interface Lookup extends Span {
  readonly agent: string;
  readonly datacenter: string;
  /** Where the answer comes from: the catalogue, the agent's cache, or the summaries of global names. */
  readonly source: 'catalogue' | 'cache' | 'summary';
}

/** Something that happened to some instances. All kinds but `dead` are exceptions of the guide. */
export interface Fact extends Span {
  /**
   * - `dead`: the instance does not work.
   * - `missing`: it may be left out although it works.
   * - `late`: lookups may show any state that it has had since `asOfMs`.
   * - `capped`: its token is gone, so it is no better than when the token ended.
   * - `unanswered`: lookups may fail.
   * - `warned`: verdicts may name a fault, although lookups are right.
   */
  readonly kind: 'dead' | 'missing' | 'late' | 'capped' | 'unanswered' | 'warned';
  readonly reason: string;
  /** An instance, a node or a datacenter. */
  readonly place: string;
  /** Default: all lookups. */
  readonly affects?: (lookup: Lookup) => boolean;
  /** Default: `fromMs`. */
  readonly asOfMs?: number;
  /** Whether the catalogue has lost writes, which only the service's token can repeat. */
  readonly erases?: boolean;
  /** For `capped`: the part of the span in which the token is known to be gone. */
  certain?: Span;
}

export type Expectation =
  { readonly isListed: boolean; readonly promise: string } | { readonly excuse: string };

const CHANGING = 'the instance changed within the bound';

export function overlaps(one: Span, other: Span): boolean {
  return one.fromMs <= other.untilMs && one.untilMs >= other.fromMs;
}

function covers(outer: Span, inner: Span): boolean {
  return outer.fromMs <= inner.fromMs && outer.untilMs >= inner.untilMs;
}

/** The facts that bear on an instance in the answer to a lookup. */
export function factsOf(all: readonly Fact[], instance: Instance, lookup: Lookup): readonly Fact[] {
  const places = [instance.id, instance.node, instance.datacenter];
  return all.filter(({ place, affects }) => places.includes(place) && affects?.(lookup) !== false);
}

/**
 * Whether a lookup must list an instance or must drop it. A delay excuses nothing by itself: it
 * only widens the time in which the instance must not have changed.
 */
export function expectationOf(
  all: readonly Fact[],
  instance: Instance,
  lookup: Lookup,
): Expectation {
  const facts = factsOf(all, instance, lookup);
  const isSummary = lookup.source === 'summary' && lookup.datacenter !== instance.datacenter;
  const boundMs = DETECTION_MS + BOUNDS_MS.spread + (isSummary ? BOUNDS_MS.summary : 0);
  return expectationIn(facts, lookup, boundMs);
}

function expectationIn(facts: readonly Fact[], span: Span, boundMs: number): Expectation {
  const plain = { fromMs: span.fromMs - boundMs, untilMs: span.untilMs };
  const shown = widened(facts, plain, boundMs);
  const during = (kind: Fact['kind'], time: Span = shown): readonly Fact[] =>
    facts.filter((fact) => fact.kind === kind && overlaps(fact, time));
  if (isCovered(shown, during('dead'))) return { isListed: false, promise: DROPS_DEAD };
  if (during('dead').length > 0) {
    const isChanging = during('dead', plain).length > 0 && !isCovered(plain, during('dead'));
    return { excuse: isChanging ? CHANGING : (during('late', plain)[0]?.reason ?? CHANGING) };
  }
  const [missing] = during('missing');
  if (missing !== undefined) return { excuse: missing.reason };
  for (const cap of during('capped')) {
    const since = { fromMs: cap.fromMs, untilMs: span.untilMs };
    const losses = facts.filter((fact) => fact.erases && overlaps(fact, since));
    const ending = {
      fromMs: Math.min(cap.fromMs, ...losses.map(({ asOfMs, fromMs }) => asOfMs ?? fromMs)),
      untilMs: cap.certain?.fromMs ?? span.untilMs,
    };
    const last = expectationIn(
      facts.filter((fact) => fact !== cap),
      ending,
      boundMs,
    );
    if ('excuse' in last || losses.some(({ kind }) => kind === 'missing'))
      return { excuse: cap.reason };
    if (last.isListed) continue;
    const isGone = cap.certain !== undefined && covers(cap.certain, span);
    return isGone ? { isListed: false, promise: NEVER_RAISED } : { excuse: cap.reason };
  }
  return { isListed: true, promise: LISTS_WORKING };
}

/** Moves the start of a span back over all delays that follow each other without a gap. */
function widened(facts: readonly Fact[], span: Span, boundMs: number): Span {
  const starts = facts
    .filter((fact) => fact.kind === 'late' && overlaps(fact, span))
    .map(({ asOfMs, fromMs }) => (asOfMs ?? fromMs) - boundMs);
  const fromMs = Math.min(span.fromMs, ...starts);
  return fromMs === span.fromMs ? span : widened(facts, { ...span, fromMs }, boundMs);
}

function isCovered(span: Span, parts: readonly Span[]): boolean {
  let reachedMs = span.fromMs;
  for (const { fromMs, untilMs } of [...parts].sort((one, other) => one.fromMs - other.fromMs)) {
    if (fromMs <= reachedMs) reachedMs = Math.max(reachedMs, untilMs);
  }
  return reachedMs >= span.untilMs;
}

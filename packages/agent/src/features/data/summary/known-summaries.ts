import { type Known, nothingKnown, SUMMARY_BYTES_MAX, takePage } from './known-summary.js';
import type { SummaryPage, SummaryPlace } from './messages.js';

/** A datacenter that has not answered for this long is left out of all answers. */
export const SUMMARY_TIMEOUT_MS = 4000;
/** The most pages that are requested in a row. Further pages wait for the next poll. */
const PAGES_IN_ROW_MAX = 32;
/**
 * How long the summary of a datacenter without a route is kept. It appears in no lookup, but its
 * callers return gradually, and `konsul explain` can tell where a missing service was last seen.
 */
const UNLISTED_MS_MAX = 86_400_000;
/** The most summaries of datacenters without a route. Together they may be as large as one. */
const UNLISTED_COUNT_MAX = 256;
/** An older announcement could time out before the next poll, so the datacenter is asked. */
const ANNOUNCEMENT_AGE_MS_MAX = 2500;
/** The longest pause between two denied requests. */
const DENIED_PAUSE_MS_MAX = 60_000;

/** Says that a datacenter serves, and which copy of its summary is current. It comes with the routes. */
export interface Announcement {
  /**
   * A copy with one of these tags is current. A tag has all that an answer depends on: the revision,
   * the route of the request, and the caller's membership.
   */
  readonly tags: readonly string[];
  /** The datacenter served at this time or later. */
  readonly atMs: number;
}

export type SummaryInput =
  /**
   * Tells the core to poll the datacenters whose copy no announcement confirms. `datacenters` lists
   * all that can be called.
   */
  | {
      readonly type: 'look';
      readonly datacenters: readonly string[];
      readonly announcements?: ReadonlyMap<string, Announcement | undefined>;
    }
  | { readonly type: 'announced'; readonly datacenter: string; readonly announcement: Announcement }
  | {
      readonly type: 'answered';
      readonly datacenter: string;
      readonly page: SummaryPage;
      readonly tag?: string | undefined;
    }
  /** `deniedTag` was announced when a request began that the datacenter has denied. */
  | {
      readonly type: 'failed';
      readonly datacenter: string;
      readonly isDenied?: boolean;
      readonly deniedTag?: string | undefined;
    };

export type SummaryEffect =
  | {
      readonly type: 'ask';
      readonly datacenter: string;
      readonly clusterId: string;
      readonly after: SummaryPlace;
    }
  /** A page, or a part of it, was rejected. */
  | { readonly type: 'refused'; readonly datacenter: string; readonly reason: SummaryRefusal };

/**
 * The reason for rejecting a summary page. `foreign`: the page is about another datacenter than its
 * sender. `too-large`: the summary exceeds its size limit.
 */
export type SummaryRefusal = 'foreign' | 'too-large';

/** The summary of one service in one datacenter. */
export interface HeardSummary {
  readonly datacenter: string;
  /** Time since the datacenter last confirmed it. */
  readonly ageMs: number;
  /** The encoded summary. Undefined if the datacenter does not have the service. */
  readonly body: Uint8Array | undefined;
}

/** The names in one datacenter's summary. */
export interface KnownNames {
  readonly datacenter: string;
  /** Follows the summary. */
  readonly names: Pick<ReadonlySet<string>, 'has' | 'size'> & { keys(): Iterable<string> };
  /** Changes with the names. */
  readonly version: number;
  /** `heard` needs a complete summary. */
  readonly status: 'heard' | 'silent' | 'denied';
}

/** The summaries of other datacenters, and the requests that keep them up to date. */
export class KnownSummaries {
  readonly #known = new Map<string, Known>();

  step(input: SummaryInput, nowMs: number): readonly SummaryEffect[] {
    switch (input.type) {
      case 'look':
        return this.#look(input, nowMs);
      case 'announced':
        return this.#onAnnounced(input, nowMs);
      case 'failed':
        this.#onFailed(input, nowMs);
        return [];
      case 'answered':
        return this.#take(input, nowMs);
      default:
        return input satisfies never;
    }
  }

  /** The datacenters that answer, with their summaries of a service. */
  find(service: string, nowMs: number): readonly HeardSummary[] {
    return this.#summariesOf(service, nowMs, (known) => isHeard(known, nowMs));
  }

  /** The summaries of all services of the datacenters that answer. */
  *all(nowMs: number): Generator<Uint8Array> {
    for (const known of [...this.#known.values()]) {
      if (isHeard(known, nowMs)) yield* known.services.values();
    }
  }

  /**
   * The datacenters that have stopped answering, and that had the service when they last answered.
   */
  lost(service: string, nowMs: number): readonly HeardSummary[] {
    const isLost = (known: Known): boolean => known.services.has(service) && !isHeard(known, nowMs);
    return this.#summariesOf(service, nowMs, isLost);
  }

  names(nowMs: number): readonly KnownNames[] {
    return Array.from(this.#known, ([datacenter, known]) => {
      const lost = known.isDenied ? 'denied' : 'silent';
      const status = known.isComplete && isHeard(known, nowMs) ? 'heard' : lost;
      return { datacenter, names: known.services, version: known.namesVersion, status };
    });
  }

  /** Whether a datacenter answers, but withholds its summary, as after a removal from the federation. */
  isDenied(datacenter: string): boolean {
    return this.#known.get(datacenter)?.isDenied === true;
  }

  /** The time since a datacenter last answered. Undefined if it never did, or is forgotten. */
  silenceMsOf(datacenter: string, nowMs: number): number | undefined {
    const silenceMs = nowMs - (this.#known.get(datacenter)?.heardAtMs ?? Number.NaN);
    return Number.isFinite(silenceMs) ? silenceMs : undefined;
  }

  #summariesOf(
    service: string,
    nowMs: number,
    isWanted: (known: Known) => boolean,
  ): readonly HeardSummary[] {
    return [...this.#known]
      .filter(([, known]) => isWanted(known))
      .map(([datacenter, { services, heardAtMs }]) => ({
        datacenter,
        ageMs: nowMs - heardAtMs,
        body: services.get(service),
      }));
  }

  /** Forgets datacenters without a route that exceed a limit, the longest silent ones first. */
  #forgetUnlisted(nowMs: number): void {
    const unlisted = [...this.#known].filter(([, { isListed }]) => !isListed);
    unlisted.sort(([, left], [, right]) => right.heardAtMs - left.heardAtMs);
    let byteCount = 0;
    for (const [at, [datacenter, known]] of unlisted.entries()) {
      byteCount += known.byteCount;
      const isTooMuch = at >= UNLISTED_COUNT_MAX || byteCount > SUMMARY_BYTES_MAX;
      if (isTooMuch || nowMs - known.heardAtMs >= UNLISTED_MS_MAX) this.#known.delete(datacenter);
    }
  }

  #look(
    { datacenters, announcements }: Extract<SummaryInput, { type: 'look' }>,
    nowMs: number,
  ): readonly SummaryEffect[] {
    const listed = new Set(datacenters);
    for (const [name, known] of this.#known) known.isListed = listed.has(name);
    this.#forgetUnlisted(nowMs);
    return datacenters.flatMap((datacenter) => {
      const known = this.#known.get(datacenter) ?? nothingKnown();
      this.#known.set(datacenter, known);
      known.pageCount = 0;
      const isDue = compare(known, announcements?.get(datacenter), nowMs) && !known.skipsPoll;
      known.isAskedEarly = false;
      known.skipsPoll = false;
      return isDue ? [ask(datacenter, known)] : [];
    });
  }

  #onAnnounced(
    { datacenter, announcement }: Extract<SummaryInput, { type: 'announced' }>,
    nowMs: number,
  ): readonly SummaryEffect[] {
    const known = this.#known.get(datacenter);
    if (known === undefined || !known.isListed) return [];
    // The former revision held until this one came.
    if (known.isConfirmed) known.heardAtMs = Math.max(known.heardAtMs, announcement.atMs);
    if (!compare(known, announcement, nowMs)) return [];
    known.skipsPoll = false;
    if (known.isAskedEarly) return [];
    known.isAskedEarly = true;
    return [ask(datacenter, known)];
  }

  /** A denial lasts as long as its tag, unless its server lags or has other settings. So pauses double. */
  #onFailed(
    { datacenter, isDenied, deniedTag: tag }: Extract<SummaryInput, { type: 'failed' }>,
    nowMs: number,
  ): void {
    const known = this.#settle(datacenter);
    if (known !== undefined && isDenied === true) known.isDenied = true;
    if (known === undefined || tag === undefined) return;
    const sinceMs = known.denial?.tag === tag ? known.denial.sinceMs : nowMs;
    const pauseMs = Math.min(nowMs - sinceMs, DENIED_PAUSE_MS_MAX);
    known.denial = { tag, sinceMs, retryAtMs: nowMs + pauseMs };
    known.tag = undefined;
  }

  #settle(datacenter: string): Known | undefined {
    const known = this.#known.get(datacenter);
    if (known !== undefined) known.isAsked = false;
    return known;
  }

  #take(
    { datacenter, page, tag }: Extract<SummaryInput, { type: 'answered' }>,
    nowMs: number,
  ): readonly SummaryEffect[] {
    const known = this.#settle(datacenter);
    if (known === undefined || !known.isListed) return [];
    // A datacenter may only send its own summary.
    if (page.datacenter !== datacenter) return [{ type: 'refused', datacenter, reason: 'foreign' }];
    known.heardAtMs = nowMs;
    const isBehind = !page.isFirst && page.upTo.index < known.place.index;
    const isWhole = takePage(known, page, nowMs);
    known.tag = page.isLast && !isBehind ? tag : undefined;
    known.denial = undefined;
    known.skipsPoll = known.isAskedEarly && known.tag !== undefined && page.entries.length > 0;
    known.pageCount += 1;
    const isEnough = page.isLast || known.pageCount >= PAGES_IN_ROW_MAX;
    return [
      ...(isWhole ? [] : [{ type: 'refused', datacenter, reason: 'too-large' } as const]),
      ...(isEnough ? [] : [ask(datacenter, known)]),
    ];
  }
}

/** Confirms the copy if the announcement matches it. Returns whether a request is needed. */
function compare(known: Known, announcement: Announcement | undefined, nowMs: number): boolean {
  const { tags = [], atMs = Number.NEGATIVE_INFINITY } = announcement ?? {};
  const { tag, denial } = known;
  known.isConfirmed =
    tag !== undefined && tags.includes(tag) && nowMs - atMs <= ANNOUNCEMENT_AGE_MS_MAX;
  if (known.isConfirmed) known.heardAtMs = Math.max(known.heardAtMs, atMs);
  const isDenied = denial !== undefined && tags.includes(denial.tag) && nowMs < denial.retryAtMs;
  return !known.isConfirmed && !isDenied && !known.isAsked;
}

function isHeard({ isListed, heardAtMs }: Known, nowMs: number): boolean {
  return isListed && nowMs - heardAtMs < SUMMARY_TIMEOUT_MS;
}

function ask(datacenter: string, known: Known): SummaryEffect {
  known.isAsked = true;
  return { type: 'ask', datacenter, clusterId: known.clusterId, after: known.place };
}

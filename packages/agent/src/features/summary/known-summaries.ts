import { START, type SummaryEntry, type SummaryPage, type SummaryPlace } from './messages.js';

/** A datacenter that has not answered for this long is left out of all answers. */
export const SUMMARY_TIMEOUT_MS = 4000;
/**
 * How long a datacenter may answer with an older log index than before. For a short time this only
 * means that the answering server lags. After this time, assume that the datacenter has lost the
 * end of its log, and request the whole summary again.
 */
const BEHIND_MS_MAX = 10_000;
/** Largest size of the summary of one datacenter. */
const SUMMARY_BYTES_MAX = 33_554_432;
/** The most pages that are requested in a row. Further pages wait for the next poll. */
const PAGES_IN_ROW_MAX = 32;

export type SummaryInput =
  /**
   * Tells the core to poll. `datacenters` lists all datacenters that can be called; any others are
   * forgotten.
   */
  | { readonly type: 'look'; readonly datacenters: readonly string[] }
  | { readonly type: 'answered'; readonly datacenter: string; readonly page: SummaryPage }
  | { readonly type: 'failed'; readonly datacenter: string };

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

interface Known {
  readonly services: Map<string, Uint8Array>;
  clusterId: string;
  place: SummaryPlace;
  byteCount: number;
  /** During a full resend of the summary, the services that have not appeared in any page yet. */
  unconfirmed: Set<string> | undefined;
  heardAtMs: number;
  behindSinceMs: number | undefined;
  isAsked: boolean;
  /** The number of pages received since the last poll. */
  pageCount: number;
}

/** The summaries of other datacenters, and the requests that keep them up to date. */
export class KnownSummaries {
  readonly #known = new Map<string, Known>();

  step(input: SummaryInput, nowMs: number): readonly SummaryEffect[] {
    switch (input.type) {
      case 'look':
        return this.#look(input.datacenters);
      case 'failed':
        this.#settle(input.datacenter);
        return [];
      case 'answered':
        return this.#take(input, nowMs);
      default:
        return input satisfies never;
    }
  }

  /** The datacenters that answer, with their summaries of a service. */
  find(service: string, nowMs: number): readonly HeardSummary[] {
    return this.#heard(nowMs).map(([datacenter, { services, heardAtMs }]) => ({
      datacenter,
      ageMs: nowMs - heardAtMs,
      body: services.get(service),
    }));
  }

  /** The summaries of all services of the datacenters that answer. */
  *all(nowMs: number): Generator<Uint8Array> {
    for (const [, { services }] of this.#heard(nowMs)) yield* services.values();
  }

  /**
   * The datacenters that have stopped answering, and that had the service when they last answered.
   */
  lost(service: string, nowMs: number): readonly string[] {
    const heard = new Set(this.#heard(nowMs).map(([datacenter]) => datacenter));
    return [...this.#known].flatMap(([datacenter, { services }]) =>
      services.has(service) && !heard.has(datacenter) ? [datacenter] : [],
    );
  }

  #heard(nowMs: number): readonly (readonly [string, Known])[] {
    return [...this.#known].filter(([, { heardAtMs }]) => nowMs - heardAtMs < SUMMARY_TIMEOUT_MS);
  }

  #look(datacenters: readonly string[]): readonly SummaryEffect[] {
    for (const datacenter of this.#known.keys()) {
      if (!datacenters.includes(datacenter)) this.#known.delete(datacenter);
    }
    return datacenters.flatMap((datacenter) => {
      const known = this.#known.get(datacenter) ?? nothingKnown();
      this.#known.set(datacenter, known);
      known.pageCount = 0;
      return known.isAsked ? [] : [ask(datacenter, known)];
    });
  }

  #settle(datacenter: string): Known | undefined {
    const known = this.#known.get(datacenter);
    if (known !== undefined) known.isAsked = false;
    return known;
  }

  #take(
    { datacenter, page }: Extract<SummaryInput, { type: 'answered' }>,
    nowMs: number,
  ): readonly SummaryEffect[] {
    const known = this.#settle(datacenter);
    if (known === undefined) return [];
    // A datacenter may only send its own summary.
    if (page.datacenter !== datacenter) return [{ type: 'refused', datacenter, reason: 'foreign' }];
    known.heardAtMs = nowMs;
    if (page.isFirst) known.unconfirmed = new Set(known.services.keys());
    const isWhole = page.entries.map((entry) => store(known, entry)).every(Boolean);
    if (page.isLast) {
      for (const key of known.unconfirmed ?? []) store(known, { key, index: 0, body: NOTHING });
      known.unconfirmed = undefined;
    }
    known.clusterId = page.clusterId;
    advance(known, page, nowMs);
    known.pageCount += 1;
    const isEnough = page.isLast || known.pageCount >= PAGES_IN_ROW_MAX;
    return [
      ...(isWhole ? [] : [{ type: 'refused', datacenter, reason: 'too-large' } as const]),
      ...(isEnough ? [] : [ask(datacenter, known)]),
    ];
  }
}

const NOTHING = new Uint8Array(0);

function nothingKnown(): Known {
  return {
    services: new Map(),
    clusterId: '',
    place: START,
    byteCount: 0,
    unconfirmed: undefined,
    heardAtMs: Number.NEGATIVE_INFINITY,
    behindSinceMs: undefined,
    isAsked: false,
    pageCount: 0,
  };
}

function ask(datacenter: string, known: Known): SummaryEffect {
  known.isAsked = true;
  return { type: 'ask', datacenter, clusterId: known.clusterId, after: known.place };
}

/**
 * Stores the summary of one service, or removes it if `body` is empty.
 * @returns false if it would exceed the datacenter's size limit; the service is then dropped.
 */
function store(known: Known, { key, body }: SummaryEntry): boolean {
  const { services, unconfirmed } = known;
  unconfirmed?.delete(key);
  const before = services.get(key);
  if (before !== undefined) known.byteCount -= sizeOf(key, before);
  services.delete(key);
  if (body.length === 0) return true;
  const size = sizeOf(key, body);
  if (known.byteCount + size > SUMMARY_BYTES_MAX) return false;
  known.byteCount += size;
  services.set(key, body);
  return true;
}

function sizeOf(key: string, body: Uint8Array): number {
  return key.length + body.length;
}

/**
 * Advances the cursor to the end of a page. A page from a lagging server does not move the cursor
 * back. If pages keep lagging for {@link BEHIND_MS_MAX}, the cursor is reset to the start.
 */
function advance(known: Known, { isFirst, upTo }: SummaryPage, nowMs: number): void {
  if (isFirst || upTo.index >= known.place.index) {
    known.place = upTo;
    known.behindSinceMs = undefined;
    return;
  }
  known.behindSinceMs ??= nowMs;
  if (nowMs - known.behindSinceMs < BEHIND_MS_MAX) return;
  known.place = START;
  known.behindSinceMs = undefined;
}

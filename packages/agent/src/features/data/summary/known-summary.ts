import { START, type SummaryEntry, type SummaryPage, type SummaryPlace } from './messages.js';

/**
 * How long a datacenter may answer with an older log index than before. For a short time this only
 * means that the answering server lags. After this time, assume that the datacenter has lost the
 * end of its log, and request the whole summary again.
 */
const BEHIND_MS_MAX = 10_000;
/** Largest size of the summary of one datacenter. */
export const SUMMARY_BYTES_MAX = 33_554_432;

/** The copy of one other datacenter's summary, and the state of the requests for it. */
export interface Known {
  readonly services: Map<string, Uint8Array>;
  clusterId: string;
  place: SummaryPlace;
  byteCount: number;
  /** Rises when a service is added or removed. */
  namesVersion: number;
  /** Whether the last page of a listing has ever arrived. */
  isComplete: boolean;
  /** Whether the last answer was a denial. */
  isDenied: boolean;
  /** During a full resend of the summary, the services that have not appeared in any page yet. */
  unconfirmed: Set<string> | undefined;
  heardAtMs: number;
  behindSinceMs: number | undefined;
  isAsked: boolean;
  /** Whether the last poll listed the datacenter as one that can be called. */
  isListed: boolean;
  /** The number of pages received since the last poll. */
  pageCount: number;
  /** The tag of the answer that completed the copy, see `Announcement`. */
  tag: string | undefined;
  /** Whether the last announcement matched `tag`. */
  isConfirmed: boolean;
  /** Whether a request was made since the last poll, because of a new revision. */
  isAskedEarly: boolean;
  /** Such a request takes the place of the next poll if it brings changes. */
  skipsPoll: boolean;
  /** Set while requests are denied under one announced tag. */
  denial:
    | { readonly tag: string; readonly sinceMs: number; readonly retryAtMs: number }
    | undefined;
}

const NOTHING = new Uint8Array(0);

/** The state of a datacenter that has not answered yet. */
export function nothingKnown(): Known {
  return {
    services: new Map(),
    clusterId: '',
    place: START,
    byteCount: 0,
    namesVersion: 0,
    isComplete: false,
    isDenied: false,
    unconfirmed: undefined,
    heardAtMs: Number.NEGATIVE_INFINITY,
    behindSinceMs: undefined,
    isAsked: false,
    isListed: true,
    pageCount: 0,
    tag: undefined,
    isConfirmed: false,
    isAskedEarly: false,
    skipsPoll: false,
    denial: undefined,
  };
}

/**
 * Applies a page of changes to the copy.
 * @returns false if a service was dropped, because the summary exceeds its size limit.
 */
export function takePage(known: Known, page: SummaryPage, nowMs: number): boolean {
  if (page.isFirst) known.unconfirmed = new Set(known.services.keys());
  const isWhole = page.entries.map((entry) => store(known, entry)).every(Boolean);
  if (page.isLast) {
    for (const key of known.unconfirmed ?? []) store(known, { key, index: 0, body: NOTHING });
    known.unconfirmed = undefined;
    known.isComplete = true;
  }
  known.isDenied = false;
  known.clusterId = page.clusterId;
  advance(known, page, nowMs);
  return isWhole;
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
  if ((before === undefined) !== (body.length === 0)) known.namesVersion += 1;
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

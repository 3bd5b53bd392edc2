import type { Clock } from './clock.js';
import { TokenBucket } from './core/token-bucket.js';
import type { LogFields, Logger } from './logger.js';

/** A peer may cause this many warnings at once, and then one per `REFILL_MS`. */
const BURST_COUNT = 5;
const REFILL_MS = 60_000;
/** Failures that lie further apart say nothing about the time between them. */
const GAP_MS_MAX = 60_000;
const PEER_COUNT_MAX = 1024;
const REASON_COUNT_MAX = 16;

interface PeerFaults {
  /** The reasons that were logged and have not ended. */
  readonly reasons: Set<string>;
  readonly warnings: TokenBucket;
  raisedAtMs: number;
  /** The first of the failures that `hasLasted` counts as one fault. */
  sinceMs: number | undefined;
  omittedCount: number;
}

/**
 * Logs each lasting fault once for each peer and reason, and logs its end. A "peer" is any name for
 * the thing that fails, such as an address.
 *
 * A peer that fails and recovers all the time gets five warnings, and then one a minute. So call
 * `raise` at every failure: a warning that was held back is logged by a later call, with the number
 * of such calls in `omittedCount`. While 1,024 peers keep failing, further ones are not logged.
 */
export class FaultLog {
  readonly #logger: Logger;
  readonly #clock: Pick<Clock, 'nowMs'>;
  /** Ordered by the time of the last failure. */
  readonly #peers = new Map<string, PeerFaults>();

  constructor(parts: { readonly logger: Logger; readonly clock: Pick<Clock, 'nowMs'> }) {
    this.#logger = parts.logger;
    this.#clock = parts.clock;
  }

  /**
   * Notes a failure, and tells whether the peer has been failing for `graceMs` since its last `clear`.
   * `Infinity` means that the failure is expected, so the time until the next one does not count.
   *
   * @param graceMsOf - gives `graceMs`. It may be a program's callback, so an error counts as 0.
   */
  hasLasted(peer: string, graceMsOf: () => number | undefined): boolean {
    const graceMs = orZero(graceMsOf);
    const nowMs = this.#clock.nowMs();
    const gapMs = nowMs - (this.#peers.get(peer)?.raisedAtMs ?? nowMs);
    const faults = this.#touch(peer, nowMs);
    if (faults === undefined) return false;
    const sinceMs = gapMs > GAP_MS_MAX ? nowMs : (faults.sinceMs ?? nowMs);
    faults.sinceMs = graceMs === Infinity ? undefined : sinceMs;
    return nowMs - sinceMs >= graceMs;
  }

  /** Logs a warning, unless this reason was logged for the peer since its last `clear`. */
  raise(peer: string, reason: string, message: string, fields: LogFields = {}): void {
    const nowMs = this.#clock.nowMs();
    const faults = this.#touch(peer, nowMs);
    if (faults === undefined || faults.reasons.has(reason)) return;
    if (!faults.warnings.take(nowMs)) {
      faults.omittedCount += 1;
      return;
    }
    const { reasons, omittedCount } = faults;
    if (reasons.size >= REASON_COUNT_MAX) reasons.clear();
    reasons.add(reason);
    faults.omittedCount = 0;
    this.#logger.warn(message, omittedCount === 0 ? fields : { ...fields, omittedCount });
  }

  /**
   * Ends all faults of a peer, and logs `message` as information if one of them was logged. It is
   * cheap enough to be called at every success.
   */
  clear(peer: string, message: string, fields: LogFields = {}): void {
    const faults = this.#peers.get(peer);
    if (faults === undefined) return;
    faults.sinceMs = undefined;
    if (faults.reasons.size === 0) return;
    faults.reasons.clear();
    this.#logger.info(message, fields);
  }

  /** Drops the faults of a peer that is gone for good, without a line. */
  forget(peer: string): void {
    this.#peers.delete(peer);
  }

  /** Notes a failure of the peer. Returns undefined if there is no room for another peer. */
  #touch(peer: string, nowMs: number): PeerFaults | undefined {
    const faults = this.#peers.get(peer) ?? {
      reasons: new Set<string>(),
      warnings: new TokenBucket({ capacityCount: BURST_COUNT, refillMs: REFILL_MS, nowMs }),
      raisedAtMs: nowMs,
      sinceMs: undefined,
      omittedCount: 0,
    };
    this.#peers.delete(peer);
    if (this.#peers.size >= PEER_COUNT_MAX && !this.#dropQuietPeer(nowMs)) return undefined;
    faults.raisedAtMs = nowMs;
    this.#peers.set(peer, faults);
    return faults;
  }

  /** Drops the peer that failed longest ago, if it has earned all its warnings back since then. */
  #dropQuietPeer(nowMs: number): boolean {
    for (const [peer, { raisedAtMs }] of this.#peers) {
      return nowMs - raisedAtMs >= BURST_COUNT * REFILL_MS && this.#peers.delete(peer);
    }
    return false;
  }
}

function orZero(durationMsOf: () => number | undefined): number {
  try {
    return Number(durationMsOf()) || 0;
  } catch {
    return 0;
  }
}

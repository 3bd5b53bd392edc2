import type { CoreParts } from './core-parts.js';
import type { Durability } from './durability.js';
import { headIn } from './item-head.js';
import { hasElections } from './record.js';
import { isSameVersion, type Version } from './version.js';
import type { DifferenceSize } from './whole-limit.js';

/** A fifth of `defaultWholeMax`, since writes that are admitted together overshoot it. */
const LACKED_MAX: DifferenceSize = { itemCount: 1_000, bytes: 1_048_576 };
/** A measurement reads up to a thousand items, so the writes of this period share one. */
const MEASURED_FOR_MS = 10;

/** The longest time for which the brake delays one write. */
export const BRAKE_MS_MAX = 1_000;
/** A write is delayed only if the lease lasts this long, so that the delay cannot fail it. */
export const BRAKE_LEASE_MS: number = BRAKE_MS_MAX + 1_000;

interface Measurement {
  readonly held: Version;
  readonly atMs: number;
  readonly isFarBehind: boolean;
}

/**
 * Tells an elected primary when to delay writes. A majority that stays near copies each difference
 * in one log entry, so the next primary opens with whole writes.
 */
export class Brake {
  readonly #parts: CoreParts;
  readonly #durability: Durability;
  #last: Measurement | undefined;

  constructor(parts: CoreParts, durability: Durability) {
    this.#parts = parts;
    this.#durability = durability;
  }

  isMajorityFarBehind(nowMs: number): boolean {
    if (!hasElections(this.#parts.state.record)) return false;
    const held = this.#durability.heldByMajority();
    if (held === undefined) return false;
    const last = this.#last;
    if (last && isSameVersion(last.held, held) && nowMs < last.atMs + MEASURED_FOR_MS) {
      return last.isFarBehind;
    }
    const isFarBehind = this.#isFarAfter(held);
    this.#last = { held, atMs: nowMs, isFarBehind };
    return isFarBehind;
  }

  #isFarAfter(held: Version): boolean {
    const { state, index, items } = this.#parts;
    let itemCount = 0;
    let bytes = 0;
    for (const { key } of index.changesAfter(state.line, held)) {
      itemCount += 1;
      bytes += key.length + (headIn(items, key)?.bytes ?? 0);
      if (itemCount >= LACKED_MAX.itemCount || bytes >= LACKED_MAX.bytes) return true;
    }
    return false;
  }
}

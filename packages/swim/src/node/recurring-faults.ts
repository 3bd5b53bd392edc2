import type { Clock, LogFields, Logger } from '@konsul/runtime';
import { TokenBucket } from '@konsul/runtime/core/internal';

/** Longer than the pauses between a peer's attempts to join or to reconnect. */
const QUIET_MS = 300_000;
const BURST_COUNT = 10;
const REFILL_MS = 60_000;
const FAULT_COUNT_MAX = 1_024;

interface Fault {
  readonly fields: LogFields;
  seenAtMs: number;
}

interface Allowance {
  readonly warnings: TokenBucket;
  omittedCount: number;
}

/**
 * Logs faults whose end shows only in their absence, such as packets with a wrong key: once for each
 * reason and subject, and again when one has not occurred for five minutes.
 *
 * Each reason gets ten warnings, and then one a minute. Senders' addresses can be forged, and a
 * whole fleet can have the same fault; neither may flood the log or hide other reasons.
 */
export class RecurringFaults {
  readonly #logger: Logger;
  readonly #clock: Clock;
  readonly #endMessage: string;
  readonly #faults = new Map<string, Fault>();
  readonly #allowances = new Map<string, Allowance>();

  constructor(parts: { readonly logger: Logger; readonly clock: Clock }, endMessage: string) {
    this.#logger = parts.logger;
    this.#clock = parts.clock;
    this.#endMessage = endMessage;
  }

  /** Call it at every occurrence. `reason` is one of a fixed set. */
  raise(reason: string, subject: string, message: string, fields: LogFields): void {
    const nowMs = this.#clock.nowMs();
    const key = `${reason} ${subject}`;
    const known = this.#faults.get(key);
    if (known !== undefined) {
      // Keep the map in the order of the last occurrence.
      this.#faults.delete(key);
      this.#faults.set(key, known);
      known.seenAtMs = nowMs;
      return;
    }
    const allowance = this.#allowanceOf(reason, nowMs);
    if (this.#faults.size >= FAULT_COUNT_MAX || !allowance.warnings.take(nowMs)) {
      allowance.omittedCount += 1;
      return;
    }
    const { omittedCount } = allowance;
    allowance.omittedCount = 0;
    this.#faults.set(key, { fields, seenAtMs: nowMs });
    this.#logger.warn(message, omittedCount === 0 ? fields : { ...fields, omittedCount });
  }

  /** Logs the faults that have ended. It is cheap enough for every turn of the event loop. */
  reportEnds(): void {
    if (this.#faults.size === 0) return;
    const nowMs = this.#clock.nowMs();
    for (const [key, { fields, seenAtMs }] of this.#faults) {
      if (nowMs - seenAtMs < QUIET_MS) return;
      this.#faults.delete(key);
      const { hint: _hint, ...facts } = fields;
      this.#logger.info(this.#endMessage, facts);
    }
  }

  #allowanceOf(reason: string, nowMs: number): Allowance {
    const allowance = this.#allowances.get(reason) ?? {
      warnings: new TokenBucket({ capacityCount: BURST_COUNT, refillMs: REFILL_MS, nowMs }),
      omittedCount: 0,
    };
    this.#allowances.set(reason, allowance);
    return allowance;
  }
}

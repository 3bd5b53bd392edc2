import { type Deadline, randomRatio, TokenBucket } from '@konsul/runtime/core/internal';
import type { SwimContext } from './context.js';
import type { PushPull } from './push-pull.js';
import type { SwimTimer } from './timer.js';

/**
 * An extra push-pull exchange is made when the number of membership changes in one burst reaches
 * this share of the cluster's size. After that many changes, gossip has probably failed to reach
 * some members.
 */
const BURST_RATIO = 1 / 8;
/**
 * Two membership changes belong to the same burst if the gap between them is at most this multiple
 * of `catchUpDelayMs`.
 */
const BURST_GAP_DELAY_COUNT = 2;
/**
 * The longest wait for a burst to end, as a multiple of `catchUpDelayMs`. The extra exchange waits
 * for the end of a burst, because it can then fetch the most missed updates.
 */
const PATIENCE_DELAY_COUNT = 8;
/**
 * Size of the token bucket for extra exchanges: this many may happen in a row. One token is added
 * per regular push-pull interval.
 */
const EXCHANGE_BURST_COUNT = 4;

/**
 * Makes one extra push-pull exchange with a random member soon after much of the cluster has
 * changed: after our own join, after many members came or went, and after we learn that we were
 * declared dead. Gossip sometimes misses a member, which would otherwise learn of a change only in
 * the next regular exchange.
 *
 * Source: not in SWIM or memberlist. To peers it looks like an ordinary exchange that comes early.
 */
export class CatchUp {
  readonly #context: SwimContext;
  readonly #pushPull: PushPull;
  #bucket: TokenBucket | undefined;
  #deadline: Deadline<SwimTimer> | undefined;
  /** Number of changes in the current burst. */
  #burstCount = 0;
  #burstStartedAtMs = 0;
  #changedAtMs = Number.NEGATIVE_INFINITY;

  constructor(context: SwimContext, pushPull: PushPull) {
    this.#context = context;
    this.#pushPull = pushPull;
  }

  /**
   * Starts counting membership changes from 0, so that adding our own entry to the table does not
   * count.
   */
  start(): void {
    const { config, nowMs } = this.#context;
    this.#context.changeCount = 0;
    if (config.catchUpDelayMs === 0 || config.pushPullIntervalMs === 0) return;
    this.#bucket = new TokenBucket({
      capacityCount: EXCHANGE_BURST_COUNT,
      refillMs: config.pushPullIntervalMs,
      nowMs,
    });
  }

  /**
   * Counts the membership changes of the last step, and schedules an extra push-pull exchange if
   * the burst is large enough and the token bucket allows one. Called after each step.
   */
  arrange(): void {
    const { changeCount, nowMs, config, table, deadlines } = this.#context;
    if (changeCount === 0) return;
    this.#context.changeCount = 0;
    if (this.#bucket === undefined) return;
    if (nowMs - this.#changedAtMs > BURST_GAP_DELAY_COUNT * config.catchUpDelayMs) {
      this.#burstCount = 0;
      this.#burstStartedAtMs = nowMs;
    }
    this.#burstCount += changeCount;
    this.#changedAtMs = nowMs;
    if (this.#deadline?.isPending === true || !this.#bucket.hasToken(nowMs)) return;
    if (this.#burstCount < table.size * BURST_RATIO) return;
    const atMs = nowMs + this.#jitteredDelayMs();
    if (this.#deadline === undefined) {
      this.#deadline = deadlines.schedule(atMs, { type: 'catch-up' });
    } else {
      deadlines.reschedule(this.#deadline, atMs);
    }
  }

  onDeadline(deadline: Deadline<SwimTimer>): void {
    const { nowMs, config, deadlines } = this.#context;
    const isQuiet = nowMs - this.#changedAtMs >= config.catchUpDelayMs;
    const waitedMs = nowMs - this.#burstStartedAtMs;
    if (!isQuiet && waitedMs < PATIENCE_DELAY_COUNT * config.catchUpDelayMs) {
      deadlines.reschedule(deadline, nowMs + this.#jitteredDelayMs());
      return;
    }
    this.#burstCount = 0;
    this.#burstStartedAtMs = nowMs;
    this.#bucket?.take(nowMs);
    this.#pushPull.exchangeWithAny();
  }

  /**
   * A random time of one to two `catchUpDelayMs`, so that members that saw the same changes do not
   * all exchange state at once.
   */
  #jitteredDelayMs(): number {
    const { config, rng } = this.#context;
    return config.catchUpDelayMs * (1 + randomRatio(rng));
  }
}

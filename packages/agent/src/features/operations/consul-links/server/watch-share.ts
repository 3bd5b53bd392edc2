import { type Clock, TokenBucket } from '@konsul/runtime/internal';

/** A hundred handshakes of TLS at once would keep a busy agent from answering lookups. */
const NEW_PER_SECOND = 10;
/** A connection that is free for a shorter time is still in the pool. */
const REUSE_MS = 2000;

/** The connections to one agent of Consul that blocking queries may hold. Nobody waits for one. */
export class WatchShare {
  readonly #clock: Clock;
  readonly #countMax: number;
  /** Until then Consul may count the blocking queries from before a restart or reload of this server. */
  readonly #opensAtMs: number;
  readonly #newConnections: TokenBucket;
  /** The times at which connections have become free, the newest last. */
  readonly #freedAtMs: number[] = [];
  #heldCount = 0;

  /** @param holdMs - the longest time for which Consul holds one query. */
  constructor(clock: Clock, countMax: number, holdMs: number) {
    const nowMs = clock.nowMs();
    this.#clock = clock;
    this.#countMax = countMax;
    this.#opensAtMs = nowMs + holdMs;
    const rate = { capacityCount: NEW_PER_SECOND, refillMs: 1000 / NEW_PER_SECOND };
    this.#newConnections = new TokenBucket({ nowMs, ...rate });
  }

  /** @returns whether the caller has got a connection. */
  take(): boolean {
    const nowMs = this.#clock.nowMs();
    if (this.#heldCount >= this.#countMax || nowMs < this.#opensAtMs) return false;
    const isReused = nowMs - (this.#freedAtMs.pop() ?? Number.NEGATIVE_INFINITY) < REUSE_MS;
    if (!isReused && !this.#newConnections.take(nowMs)) return false;
    this.#heldCount += 1;
    return true;
  }

  /** Frees a connection on which Consul has answered. */
  release(): void {
    this.#heldCount -= 1;
    this.#freedAtMs.push(this.#clock.nowMs());
  }

  /** Gives up a broken connection, which Consul counts until `endsAtMs`. */
  abandon(endsAtMs: number): void {
    this.#clock.schedule(endsAtMs, () => {
      this.#heldCount -= 1;
    });
  }
}

import { systemClock } from '@konsul/runtime';
import { sleepUntil } from '../calls/timers.js';
import type { HttpRequest } from '../calls/transport.js';
import { ApiError } from '../errors.js';

/** With the pause before a poll, this is shorter than the wait of a blocking query. */
const YIELD_MS_MAX = 10_000;
const LOOK_MS = 500;
/** The share of its time limit after which a renewal or a release may leave the queue. */
const WAIT_SHARE = 0.25;
/** The pause before such a call asks again for a spare connection. */
const BORROW_MS = 100;

/** Gives a borrowed connection back. */
type GiveBack = () => void;

/**
 * Lets a limited number of calls run at a time. Releases go first, the others in their order.
 *
 * A renewal that has waited too long borrows a spare connection, if there is one, and so does a
 * release while the calls before it hang.
 */
export class CallQueue {
  readonly #countMax: number;
  readonly #borrow: () => GiveBack | undefined;
  readonly #releases = new Set<() => void>();
  readonly #others = new Set<() => void>();
  #runningCount = 0;
  #answeredAtMs = Number.NEGATIVE_INFINITY;

  constructor(countMax: number, borrow: () => GiveBack | undefined) {
    this.#countMax = countMax;
    this.#borrow = borrow;
  }

  /**
   * @param send is told whether the call runs within the limit.
   * @throws the reason of the request's signal, or `UNREACHABLE` if it waits for its time limit and
   * no call is answered meanwhile.
   */
  async run<Result>(
    request: HttpRequest,
    send: (isWithinLimit: boolean) => Promise<Result>,
  ): Promise<Result> {
    if (this.#runningCount < this.#countMax) this.#runningCount += 1;
    else {
      const giveBack = await this.#untilTurn(request);
      if (giveBack !== undefined) return await send(false).finally(giveBack);
    }
    try {
      const result = await send(true);
      this.#answeredAtMs = systemClock.nowMs();
      return result;
    } finally {
      const [next] = this.#releases.size > 0 ? this.#releases : this.#others;
      if (next === undefined) this.#runningCount -= 1;
      else next();
    }
  }

  /** Holds back less important work for a while, as long as calls are waiting. */
  async untilCalm(signal: AbortSignal = new AbortController().signal): Promise<void> {
    for (let waitedMs = 0; waitedMs < YIELD_MS_MAX; waitedMs += LOOK_MS) {
      if (this.#releases.size + this.#others.size === 0) return;
      await sleepUntil(systemClock, systemClock.nowMs() + LOOK_MS, signal);
    }
  }

  /** @returns undefined if the call takes the place of one that has ended, and borrows nothing. */
  #untilTurn({ queue, signal, timeoutMs }: HttpRequest): Promise<GiveBack | undefined> {
    const kind = queue?.kind;
    const waiting = kind === 'release' ? this.#releases : this.#others;
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      let cancel = (): void => undefined;
      const leave = (): void => {
        waiting.delete(begin);
        cancel();
        signal?.removeEventListener('abort', onAbort);
      };
      const begin = (): void => {
        leave();
        resolve(undefined);
      };
      const fail = (error: unknown): void => {
        leave();
        reject(error);
      };
      const onAbort = (): void => fail(signal?.reason);
      const queuedAtMs = systemClock.nowMs();
      const look = (limitMs: number): void => {
        const nowMs = systemClock.nowMs();
        const movedAtMs = Math.max(queuedAtMs, this.#answeredAtMs);
        const failAtMs = movedAtMs + limitMs;
        const sinceMs = kind === 'renewal' ? queuedAtMs : movedAtMs;
        const borrowAtMs = kind === undefined ? Infinity : sinceMs + limitMs * WAIT_SHARE;
        const giveBack = nowMs >= borrowAtMs ? this.#borrow() : undefined;
        if (giveBack !== undefined) {
          leave();
          resolve(giveBack);
        } else if (nowMs >= failAtMs) {
          const detail = `the call was not sent: the agent has answered none of the calls before it for ${limitMs} ms`;
          fail(new ApiError('UNREACHABLE', detail));
        } else {
          const atMs = Math.min(failAtMs, nowMs < borrowAtMs ? borrowAtMs : nowMs + BORROW_MS);
          cancel = systemClock.schedule(atMs, () => look(limitMs));
        }
      };
      signal?.addEventListener('abort', onAbort);
      waiting.add(begin);
      if (timeoutMs) look(timeoutMs);
    });
  }
}

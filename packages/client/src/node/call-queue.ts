import { systemClock } from '@konsul/runtime';
import { sleepUntil } from '../calls/timers.js';
import type { HttpRequest } from '../calls/transport.js';
import { ApiError } from '../errors.js';

/** With the pause before a poll, this is shorter than the wait of a blocking query. */
const YIELD_MS_MAX = 10_000;
const LOOK_MS = 500;
/** The share of its time limit after which a renewal or a release may leave the queue. */
const WAIT_SHARE = 0.25;

/**
 * Lets a limited number of calls run at a time. Releases go first, the others in their order.
 *
 * The limit must not cost a lock. So a renewal that has waited too long is sent beyond the limit,
 * and so is a release while the calls before it hang.
 */
export class CallQueue {
  readonly #countMax: number;
  readonly #releases = new Set<() => void>();
  readonly #others = new Set<() => void>();
  #runningCount = 0;
  #answeredAtMs = Number.NEGATIVE_INFINITY;

  constructor(countMax: number) {
    this.#countMax = countMax;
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
    else if (!(await this.#untilTurn(request))) return await send(false);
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

  /** @returns true if the call takes the place of one that has ended, false if it must go without. */
  #untilTurn({ queue, signal, timeoutMs }: HttpRequest): Promise<boolean> {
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
        resolve(true);
      };
      const fail = (error: unknown): void => {
        leave();
        reject(error);
      };
      const onAbort = (): void => fail(signal?.reason);
      const limitFrom = (sinceMs: number): void => {
        if (!timeoutMs) return;
        const waitMs = kind === undefined ? timeoutMs : timeoutMs * WAIT_SHARE;
        cancel = systemClock.schedule(sinceMs + waitMs, () => {
          if (kind !== 'renewal' && this.#answeredAtMs > sinceMs) {
            limitFrom(this.#answeredAtMs);
          } else if (kind === undefined) {
            const detail = `the call was not sent: the agent has answered none of the calls before it for ${timeoutMs} ms`;
            fail(new ApiError('UNREACHABLE', detail));
          } else {
            leave();
            resolve(false);
          }
        });
      };
      limitFrom(systemClock.nowMs());
      signal?.addEventListener('abort', onAbort);
      waiting.add(begin);
    });
  }
}

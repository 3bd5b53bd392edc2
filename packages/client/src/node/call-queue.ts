import { systemClock } from '@konsul/runtime';
import { sleepUntil } from '../calls/timers.js';
import type { HttpRequest } from '../calls/transport.js';
import { ApiError } from '../errors.js';

/** With the pause before a poll, this is shorter than the wait of a blocking query. */
const YIELD_MS_MAX = 10_000;
const LOOK_MS = 500;

/** Lets a limited number of calls run at a time. Urgent ones go first, the others in their order. */
export class CallQueue {
  readonly #countMax: number;
  readonly #urgent = new Set<() => void>();
  readonly #others = new Set<() => void>();
  #runningCount = 0;
  #answeredAtMs = Number.NEGATIVE_INFINITY;

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  /**
   * @throws the reason of the request's signal, or `UNREACHABLE` if it waits for its time limit and
   * no call is answered meanwhile.
   */
  async run<Result>(request: HttpRequest, send: () => Promise<Result>): Promise<Result> {
    if (this.#runningCount < this.#countMax) this.#runningCount += 1;
    else await this.#untilTurn(request);
    try {
      const result = await send();
      this.#answeredAtMs = systemClock.nowMs();
      return result;
    } finally {
      const [next] = this.#urgent.size > 0 ? this.#urgent : this.#others;
      if (next === undefined) this.#runningCount -= 1;
      else next();
    }
  }

  /** Holds back less important work for a while, as long as calls are waiting. */
  async untilCalm(signal: AbortSignal = new AbortController().signal): Promise<void> {
    for (let waitedMs = 0; waitedMs < YIELD_MS_MAX; waitedMs += LOOK_MS) {
      if (this.#urgent.size + this.#others.size === 0) return;
      await sleepUntil(systemClock, systemClock.nowMs() + LOOK_MS, signal);
    }
  }

  #untilTurn({ queue, signal, timeoutMs }: HttpRequest): Promise<void> {
    const waiting = queue?.isUrgent ? this.#urgent : this.#others;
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
        resolve();
      };
      const fail = (error: unknown): void => {
        leave();
        reject(error);
      };
      const onAbort = (): void => fail(signal?.reason);
      const limitFrom = (sinceMs: number): void => {
        if (!timeoutMs) return;
        cancel = systemClock.schedule(sinceMs + timeoutMs, () => {
          if (this.#answeredAtMs > sinceMs) return limitFrom(this.#answeredAtMs);
          const detail = `the call was not sent: the agent has answered none of the calls before it for ${timeoutMs} ms`;
          fail(new ApiError('UNREACHABLE', detail));
        });
      };
      limitFrom(systemClock.nowMs());
      signal?.addEventListener('abort', onAbort);
      waiting.add(begin);
    });
  }
}

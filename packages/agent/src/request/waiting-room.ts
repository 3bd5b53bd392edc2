import { RequestError } from './request-error.js';

/**
 * The maximum number of requests that may wait for a change at the same time. Waiting costs only
 * memory, so this limit is far higher than that for requests being processed.
 */
export const WAITING_COUNT_MAX = 131_072;

/**
 * Limits the number of requests that wait for a change. This limit is separate from that on other
 * requests, so waiting requests never prevent others from being answered.
 */
export class WaitingRoom {
  readonly #countMax: number;
  #count = 0;

  constructor(countMax: number = WAITING_COUNT_MAX) {
    this.#countMax = countMax;
  }

  /**
   * Runs `wait`, and counts the request as waiting meanwhile.
   *
   * @throws RequestError RATE_LIMITED if the limit is reached. Requests that already wait are not
   * affected.
   */
  async during<Result>(wait: () => Promise<Result>): Promise<Result> {
    if (this.#count >= this.#countMax) {
      throw new RequestError('RATE_LIMITED', waitingRefusal(this.#countMax));
    }
    this.#count += 1;
    try {
      return await wait();
    } finally {
      this.#count -= 1;
    }
  }
}

/** The error text for a request that is refused because too many requests are waiting. */
export function waitingRefusal(countMax: number): string {
  const advice = 'ask without an index, or ask another agent';
  return `${countMax} blocking queries are open at this agent, and it takes no more: ${advice}`;
}

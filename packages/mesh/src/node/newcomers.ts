import type { Cancel, Clock } from '@konsul/runtime';
import { HANDSHAKE_MS_MAX } from './dial.js';

/** Maximum number of connections at one port that have not finished their hello or handshake. */
export const NEWCOMER_COUNT_MAX = 2000;

/**
 * Limits the number and duration of connections that have not finished their hello or handshake. At
 * the limit, the oldest connection is dropped rather than the newest, so that idle connections
 * cannot lock out a fast caller.
 */
export class Newcomers<Connection> {
  readonly #clock: Clock;
  readonly #refuse: (connection: Connection, reason: string) => void;
  readonly #waiting = new Map<Connection, Cancel>();

  constructor(clock: Clock, refuse: (connection: Connection, reason: string) => void) {
    this.#clock = clock;
    this.#refuse = refuse;
  }

  add(connection: Connection): void {
    const [oldest] = this.#waiting.keys();
    if (oldest !== undefined && this.#waiting.size >= NEWCOMER_COUNT_MAX) {
      this.#expel(oldest, `it is the oldest of ${NEWCOMER_COUNT_MAX} unfinished handshakes`);
    }
    const onLate = (): void => this.#expel(connection, 'its handshake takes more than 5 s');
    const lateAtMs = this.#clock.nowMs() + HANDSHAKE_MS_MAX;
    this.#waiting.set(connection, this.#clock.schedule(lateAtMs, onLate));
  }

  /**
   * Stops tracking a connection and cancels its time limit.
   * @returns false if it was not tracked any more.
   */
  remove(connection: Connection): boolean {
    this.#waiting.get(connection)?.();
    return this.#waiting.delete(connection);
  }

  #expel(connection: Connection, reason: string): void {
    this.remove(connection);
    this.#refuse(connection, reason);
  }
}

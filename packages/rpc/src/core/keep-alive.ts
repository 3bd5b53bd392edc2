export interface KeepAliveOptions {
  /** Silence after which the peer is sent a ping, in milliseconds. */
  readonly intervalMs: number;
  /** How long the peer may take to answer the ping, in milliseconds. */
  readonly timeoutMs: number;
}

/** The result of a tick: send a ping, treat the peer as dead, or do nothing. */
export type KeepAliveAction = 'ping' | 'dead' | 'nothing';

/**
 * The most times that the ping's timeout is extended while the ping is stuck in the write buffer.
 */
const EXTENSION_COUNT_MAX = 12;

/**
 * Detects peers that have disappeared without closing the connection, for example after a power
 * failure or a cut link.
 *
 * Only ticks move the deadline, not every frame, so a busy connection does not restart a timer for
 * each frame.
 *
 * A ping cannot be sent while earlier bytes are buffered, as with a large frame on a slow link. The
 * timeout is then extended up to 12 times. If the buffer has still not drained by then, the peer
 * counts as dead.
 */
export class KeepAlive {
  readonly #options: KeepAliveOptions;
  #heardAtMs: number;
  #askedAtMs: number | undefined;
  #deadlineMs: number;
  #isCongested = false;
  #extensionCount = 0;

  constructor(options: KeepAliveOptions, nowMs: number) {
    this.#options = options;
    this.#heardAtMs = nowMs;
    this.#deadlineMs = nowMs + options.intervalMs;
  }

  get deadlineMs(): number {
    return this.#deadlineMs;
  }

  /** Notes that bytes have arrived from the peer. */
  onReceived(nowMs: number): void {
    this.#heardAtMs = nowMs;
    this.#askedAtMs = undefined;
  }

  /** Notes that the write buffer has begun to back up, or has drained. */
  onCongestion(isCongested: boolean, nowMs: number): void {
    this.#isCongested = isCongested;
    this.#extensionCount = 0;
    if (!isCongested && this.#askedAtMs !== undefined) {
      this.#deadlineMs = nowMs + this.#options.timeoutMs;
    }
  }

  /** Checks the silence. Call it when the deadline has come; earlier calls do nothing. */
  onTick(nowMs: number): KeepAliveAction {
    if (nowMs < this.#deadlineMs) return 'nothing';
    if (this.#askedAtMs !== undefined) return this.#extend(nowMs) ? 'nothing' : 'dead';
    const quietUntilMs = this.#heardAtMs + this.#options.intervalMs;
    if (nowMs < quietUntilMs) {
      this.#deadlineMs = quietUntilMs;
      return 'nothing';
    }
    this.#askedAtMs = nowMs;
    this.#deadlineMs = nowMs + this.#options.timeoutMs;
    return 'ping';
  }

  #extend(nowMs: number): boolean {
    if (!this.#isCongested || this.#extensionCount >= EXTENSION_COUNT_MAX) return false;
    this.#extensionCount += 1;
    this.#deadlineMs = nowMs + this.#options.timeoutMs;
    return true;
  }
}

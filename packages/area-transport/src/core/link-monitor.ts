export interface LinkMonitorOptions {
  /**
   * How long packets may be sent without proof that they arrive before the peer is pinged, in
   * milliseconds.
   */
  readonly intervalMs: number;
  /** Time in which a ping must be answered, in milliseconds. */
  readonly timeoutMs: number;
}

/** The action that the caller must take after a tick: send a ping, close the link, or nothing. */
export type LinkAction = 'ping' | 'dead' | 'nothing';

/**
 * Detects a link that is broken although neither side has closed it. Replies to packets do not come
 * back on the same link, so the peer is pinged from time to time. A link on which nothing is sent
 * is not pinged, so that it can become idle and be closed.
 */
export class LinkMonitor {
  readonly #options: LinkMonitorOptions;
  /**
   * The send time of the oldest packet whose arrival is not confirmed; undefined if there is none.
   */
  #unprovenSinceMs: number | undefined;
  #askedAtMs: number | undefined;

  constructor(options: LinkMonitorOptions) {
    this.#options = options;
  }

  /** The time of the next tick, or undefined while no packet is unconfirmed. */
  get deadlineMs(): number | undefined {
    const { intervalMs, timeoutMs } = this.#options;
    if (this.#askedAtMs !== undefined) return this.#askedAtMs + timeoutMs;
    return this.#unprovenSinceMs === undefined ? undefined : this.#unprovenSinceMs + intervalMs;
  }

  onPacketSent(nowMs: number): void {
    this.#unprovenSinceMs ??= nowMs;
  }

  /** A pong proves that the peer has read everything that was sent before the ping. */
  onPong(): void {
    this.#unprovenSinceMs = undefined;
    this.#askedAtMs = undefined;
  }

  onTick(nowMs: number): LinkAction {
    const deadlineMs = this.deadlineMs;
    if (deadlineMs === undefined || nowMs < deadlineMs) return 'nothing';
    if (this.#askedAtMs !== undefined) return 'dead';
    this.#askedAtMs = nowMs;
    return 'ping';
  }
}

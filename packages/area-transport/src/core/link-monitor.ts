export interface LinkMonitorOptions {
  /** Time in which packets may go out without proof that they arrive, in milliseconds. */
  readonly intervalMs: number;
  /** Time in which a ping must be answered, in milliseconds. */
  readonly timeoutMs: number;
}

/** The action that the caller must take after a tick: send a ping, close the link, or nothing. */
export type LinkVerdict = 'ping' | 'dead' | 'nothing';

/**
 * Detects a link that is cut although neither side has closed it. Packets are not answered on their own
 * link, so the peer is pinged from time to time. A link on which nothing is sent is not pinged: it may
 * become idle and be closed.
 */
export class LinkMonitor {
  readonly #options: LinkMonitorOptions;
  /** When the oldest packet was sent that is not proven to have arrived; undefined when there is none. */
  #unprovenSinceMs: number | undefined;
  #askedAtMs: number | undefined;

  constructor(options: LinkMonitorOptions) {
    this.#options = options;
  }

  /** The instant of the next tick, or undefined while nothing is unproven. */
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

  onTick(nowMs: number): LinkVerdict {
    const deadlineMs = this.deadlineMs;
    if (deadlineMs === undefined || nowMs < deadlineMs) return 'nothing';
    if (this.#askedAtMs !== undefined) return 'dead';
    this.#askedAtMs = nowMs;
    return 'ping';
  }
}

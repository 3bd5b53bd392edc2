import type { Cancel, Clock, Metrics } from '@konsul/runtime';
import { HandshakeQueue } from '../core/handshake-queue.js';

/** A connection whose caller has begun a TLS handshake. */
export interface WaitingDial {
  /** Answers the handshake. */
  admit(): void;
  /** Tells the caller that the port is busy, and closes the connection. */
  turnAway(): void;
}

/** Runs the {@link HandshakeQueue} of a port. */
export class HandshakeGate {
  readonly #queue = new HandshakeQueue<WaitingDial>();
  readonly #clock: Clock;
  readonly #metrics: Metrics;
  #isTurnDeferred = false;
  #cancelTimer: Cancel | undefined;

  constructor(clock: Clock, metrics: Metrics) {
    this.#clock = clock;
    this.#metrics = metrics;
  }

  onAccepted(): void {
    this.#queue.onAccepted();
  }

  enter(dial: WaitingDial, isPreferred: boolean): void {
    this.#queue.add(dial, isPreferred);
    this.#arrange();
  }

  /** Call this when the handshake or the connection has ended. */
  leave(dial: WaitingDial): void {
    this.#queue.remove(dial);
    this.#arrange();
  }

  #arrange(): void {
    if (this.#isTurnDeferred) return;
    const { isTurnWanted, deadlineMs, waitingCount } = this.#queue;
    this.#metrics.gauge('rpc.port.handshakes_waiting', waitingCount);
    this.#cancelTimer?.();
    if (isTurnWanted) {
      this.#isTurnDeferred = true;
      this.#clock.defer(() => this.#endTurn());
    } else if (deadlineMs !== undefined) {
      this.#cancelTimer = this.#clock.schedule(deadlineMs, () => this.#endTurn());
    }
  }

  #endTurn(): void {
    this.#isTurnDeferred = false;
    const { started, refused } = this.#queue.endTurn(this.#clock.nowMs());
    if (started.length > 0) this.#metrics.increment('rpc.port.handshakes', started.length);
    for (const dial of refused) dial.turnAway();
    for (const dial of started) dial.admit();
    this.#arrange();
  }
}

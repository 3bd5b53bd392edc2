import type { Socket } from 'node:net';
import {
  type Cancel,
  type Clock,
  type Endpoint,
  labelMessage,
  wantsLabels,
} from '@konsul/runtime/internal';
import {
  AcceptHandshake,
  type AcceptOutcome,
  type AcceptRejectReason,
} from '../core/accept-handshake.js';
import type { Hello, HelloAck, PeerIdentity } from '../core/hello.js';
import { encodeFrame } from '../core/index.js';
import { handshakeCodec } from '../wire/handshake-codec.js';
import { certifiedDatacenterOf } from './certified-datacenter.js';
import type { HandshakeGate, WaitingDial } from './handshake-gate.js';
import { stopReading } from './sockets.js';

/** The fatal TLS alert `user_canceled`, by which a busy port refuses a dial without any TLS work. */
const BUSY_ALERT = Uint8Array.of(21, 3, 3, 0, 2, 2, 90);
/** A waiting connection is not read beyond this size, which is ample for a TLS hello. */
const WAITING_BYTES_MAX = 4096;
/** A certificate is refused within a round trip. A caller that leaves after this time has given up. */
const SLOW_HANDSHAKE_MS = 2_000;

/** An accepted socket whose hello has been read but not answered yet. */
export interface Greeting {
  readonly socket: Socket;
  readonly hello: Hello;
  readonly version: number;
  readonly isEncrypted: boolean;
  readonly certifiedDatacenter: string | undefined;
}

export interface ArrivalOptions {
  readonly socket: Socket;
  readonly remote: Endpoint;
  readonly isTlsAvailable: boolean;
  readonly isTlsRequired: boolean;
  /** True when the connection already uses TLS. */
  readonly isSecured: boolean;
  readonly handshakeTimeoutMs: number;
  readonly clock: Clock;
  readonly gate: HandshakeGate;
  /** Whether the TLS handshake goes before those that wait at the gate. */
  readonly isPreferred: () => boolean;
  /** Begins TLS on the socket; call `Arrival.onSecured` when the handshake is complete. */
  readonly startTls: (socket: Socket) => void;
  readonly onGreeting: (greeting: Greeting) => void;
  readonly onRejected: (reason: AcceptRejectReason) => void;
}

/**
 * A new connection from its first byte to its hello, with one deadline for the whole time. The wait
 * at the gate does not count, since it is not the peer's fault.
 */
export class Arrival implements WaitingDial {
  readonly #options: ArrivalOptions;
  readonly #arrivedAtMs: number;
  #cancelTimer: Cancel;
  #leftMs: number;
  #endAtMs = 0;
  #phase: 'plain' | 'waiting' | 'tls' | 'secured' | 'done' = 'plain';
  /** What the peer has sent of its TLS handshake before it was admitted. */
  #early: Uint8Array = new Uint8Array(0);
  #handshake: AcceptHandshake;
  #socket: Socket;
  readonly #onData = (bytes: Buffer): void => {
    if (this.#phase === 'waiting') {
      this.#wait(bytes);
      return;
    }
    const outcome = this.#handshake.push(bytes);
    if (outcome !== undefined) this.#onOutcome(outcome);
  };
  readonly #onEnd = (): void => this.reject('closed-early');

  constructor(options: ArrivalOptions) {
    this.#options = options;
    const { socket, handshakeTimeoutMs, isSecured } = options;
    if (isSecured) this.#phase = 'secured';
    this.#arrivedAtMs = options.clock.nowMs();
    this.#leftMs = handshakeTimeoutMs;
    this.#cancelTimer = this.#startTimer();
    socket.once('close', () => this.reject(this.#closeReason()));
    this.#socket = socket;
    this.#handshake = this.#newHandshake(isSecured);
    this.#listen(socket);
  }

  admit(): void {
    const { socket, startTls } = this.#options;
    if (socket.destroyed) return;
    stopReading(socket, this.#onData, this.#early);
    socket.off('end', this.#onEnd);
    this.#early = new Uint8Array(0);
    this.#phase = 'tls';
    this.#cancelTimer = this.#startTimer();
    // A caller that refuses our certificate only ends its half of the connection. That must close
    // ours, or the fault would show as a timeout.
    socket.allowHalfOpen = false;
    startTls(socket);
  }

  turnAway(): void {
    this.reject('too-many-handshakes', BUSY_ALERT);
  }

  /**
   * Called when the TLS handshake is complete. Inside TLS, the peer sends its protocol byte again.
   */
  onSecured(socket: Socket): void {
    if (this.#phase !== 'tls') return;
    this.#phase = 'secured';
    socket.allowHalfOpen = true;
    this.#options.socket.allowHalfOpen = true;
    this.#options.gate.leave(this);
    this.#handshake = this.#newHandshake(true);
    this.#listen(socket);
  }

  /**
   * Closes the connection, after sending `answer` if one is given, and reports the reason. Does
   * nothing if the connection has already been rejected, or passed on to `onGreeting`.
   */
  reject(reason: AcceptRejectReason, answer?: Uint8Array): void {
    if (this.#phase === 'done') return;
    this.#finish();
    if (answer === undefined) this.#options.socket.destroy();
    else refuse(this.#socket, answer);
    this.#options.onRejected(reason);
  }

  #closeReason(): AcceptRejectReason {
    if (this.#phase !== 'tls') return 'closed-early';
    const isSlow = this.#options.clock.nowMs() - this.#arrivedAtMs >= SLOW_HANDSHAKE_MS;
    return isSlow ? 'handshake-timeout' : 'tls-failed';
  }

  #startTimer(): Cancel {
    const { clock } = this.#options;
    this.#endAtMs = clock.nowMs() + this.#leftMs;
    return clock.schedule(this.#endAtMs, () => this.reject('handshake-timeout'));
  }

  /**
   * Enters the gate with the first bytes of TLS, so that a silent peer takes no place. Reading goes
   * on, because only that shows when the peer leaves.
   */
  #wait(bytes: Uint8Array): void {
    const { socket, clock, gate, isPreferred } = this.#options;
    const isFirst = this.#early.length === 0 && bytes.length > 0;
    this.#early = Buffer.concat([this.#early, bytes]);
    if (this.#early.length > WAITING_BYTES_MAX) socket.pause();
    if (!isFirst) return;
    this.#cancelTimer();
    this.#leftMs = this.#endAtMs - clock.nowMs();
    gate.enter(this, isPreferred());
  }

  #newHandshake(isInsideTls: boolean): AcceptHandshake {
    const { isTlsAvailable, isTlsRequired } = this.#options;
    return new AcceptHandshake({
      codec: handshakeCodec,
      isInsideTls,
      isTlsAvailable,
      isTlsRequired,
    });
  }

  #listen(socket: Socket): void {
    this.#socket = socket;
    socket.on('data', this.#onData);
    socket.once('end', this.#onEnd);
  }

  #onOutcome(outcome: AcceptOutcome): void {
    const socket = this.#socket;
    if (outcome.type === 'reject') {
      this.reject(outcome.reason, outcome.answer && encodeFrame(outcome.answer));
      return;
    }
    if (outcome.type === 'start-tls') {
      this.#phase = 'waiting';
      this.#wait(outcome.rest);
      return;
    }
    stopReading(socket, this.#onData, outcome.rest);
    const isEncrypted = this.#phase === 'secured';
    this.#finish();
    const { hello, version } = outcome;
    const certifiedDatacenter = certifiedDatacenterOf(socket);
    this.#options.onGreeting({ socket, hello, version, isEncrypted, certifiedDatacenter });
  }

  #finish(): void {
    if (this.#phase === 'waiting' || this.#phase === 'tls') this.#options.gate.leave(this);
    this.#phase = 'done';
    this.#cancelTimer();
    this.#socket.off('data', this.#onData);
    this.#socket.off('end', this.#onEnd);
  }
}

/** Accepts a hello. */
export function accept(greeting: Greeting, identity: PeerIdentity): void {
  const { socket, version } = greeting;
  const ack: HelloAck = { type: 'accepted', version, ...identity };
  if (wantsLabels()) labelMessage(socket, { text: 'hello accepted', kind: 'handshake' });
  socket.write(encodeFrame(handshakeCodec.encodeHelloAck(ack)));
}

/** Sends an answer and closes the connection; everything else that the peer sends is dropped. */
export function refuse(socket: Socket, answer: Uint8Array): void {
  socket.on('data', () => undefined);
  if (wantsLabels()) labelMessage(socket, { text: 'hello refused', kind: 'failure' });
  socket.end(answer, () => socket.destroy());
}

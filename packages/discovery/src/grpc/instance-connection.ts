import type * as Grpc from '@grpc/grpc-js';
import type { Instance } from '../core/instance.js';
import type { GrpcLibrary } from './grpc-library.js';

type Subchannel = Grpc.experimental.SubchannelInterface;

/**
 * A channel's connection to one instance. It connects only when asked, and then stays connected. After
 * a failed or overdue attempt it counts as failed until an attempt succeeds.
 */
export class InstanceConnection {
  readonly instance: Instance;
  readonly subchannel: Subchannel;
  readonly #states: GrpcLibrary['connectivityState'];
  readonly #connectTimeoutMs: number;
  readonly #onChanged: () => void;
  #timer: NodeJS.Timeout | undefined;
  #isWanted = false;
  #failure: string | undefined;

  constructor(
    { connectivityState }: GrpcLibrary,
    to: { readonly instance: Instance; readonly subchannel: Subchannel },
    connectTimeoutMs: number,
    onChanged: () => void,
  ) {
    this.instance = to.instance;
    this.subchannel = to.subchannel;
    this.#states = connectivityState;
    this.#connectTimeoutMs = connectTimeoutMs;
    this.#onChanged = onChanged;
    this.subchannel.ref();
    this.subchannel.addConnectivityStateListener(this.#onState);
  }

  get isReady(): boolean {
    return this.subchannel.getConnectivityState() === this.#states.READY;
  }

  /** The reason why the instance cannot be reached; undefined if none is known. */
  get failure(): string | undefined {
    return this.isReady ? undefined : this.#failure;
  }

  connect(): void {
    if (this.#isWanted) return;
    this.#isWanted = true;
    if (!this.isReady) this.#startAttempt();
  }

  close(): void {
    clearTimeout(this.#timer);
    this.subchannel.removeConnectivityStateListener(this.#onState);
    this.subchannel.unref();
  }

  #startAttempt(): void {
    this.subchannel.startConnecting();
    if (this.#failure !== undefined) return;
    // Channels share subchannels, so another channel's attempt may have failed already.
    if (this.subchannel.getConnectivityState() === this.#states.TRANSIENT_FAILURE) {
      this.#failure = `no connection to ${this.subchannel.getAddress()}`;
    }
    if (this.#connectTimeoutMs === 0) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#failure ??= `no connection to ${this.subchannel.getAddress()} within ${this.#connectTimeoutMs} ms`;
      this.#onChanged();
    }, this.#connectTimeoutMs).unref();
  }

  readonly #onState: Grpc.experimental.ConnectivityStateListener = (_, __, state, ___, message) => {
    const { READY, IDLE, TRANSIENT_FAILURE } = this.#states;
    if (state === READY || state === TRANSIENT_FAILURE) {
      clearTimeout(this.#timer);
      this.#failure = state === READY ? undefined : (message ?? 'the connection has failed');
    }
    if (state === IDLE && this.#isWanted) this.#startAttempt();
    this.#onChanged();
  };
}

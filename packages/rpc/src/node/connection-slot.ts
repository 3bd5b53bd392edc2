import type { Cancel, Clock, Rng } from '@konsul/runtime';
import { ReconnectPolicy, type ReconnectPolicyOptions } from '../core/reconnect-policy.js';
import { isRpcError, RpcError } from '../errors.js';

/** A connection that can be kept for later use. */
export interface PoolableConnection {
  /** True while it can be used. */
  readonly isOpen: boolean;
  /** True while it is in use. */
  readonly isBusy: boolean;
  /** True when the peer accepts many messages on one connection. */
  readonly isPooling: boolean;
  /** The time of its last use, on the monotonic clock. */
  lastUsedAtMs: number;
  /** Closes it after the work under way has ended. */
  retire(): void;
  /** Closes it at once. */
  destroy(): void;
}

export interface ConnectionSlotOptions<T extends PoolableConnection> {
  readonly dial: () => Promise<T>;
  readonly idleTimeoutMs: number;
  readonly reconnect: ReconnectPolicyOptions;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly onReaped: () => void;
}

/**
 * Holds a pool's single connection to one peer. The first user dials, and users that arrive
 * meanwhile share that dial. After a failed dial, no new one is made until a backoff has passed.
 * The connection is closed when it has been idle for too long.
 */
export class ConnectionSlot<T extends PoolableConnection> {
  readonly #options: ConnectionSlotOptions<T>;
  readonly #policy: ReconnectPolicy;
  #connection: T | undefined;
  #dialling: Promise<T> | undefined;
  #lastError: RpcError | undefined;
  #cancelReap: Cancel | undefined;
  #isClosed = false;

  constructor(options: ConnectionSlotOptions<T>) {
    this.#options = options;
    this.#policy = new ReconnectPolicy(options.rng, options.reconnect);
  }

  /** The connection, if there is one that can be used at once. */
  get current(): T | undefined {
    return this.#connection?.isOpen === true ? this.#connection : undefined;
  }

  /** True when the slot has no connection, no dial in progress and no backoff to remember. */
  isForgettable(nowMs: number): boolean {
    const isEmpty = this.current === undefined && this.#dialling === undefined;
    return isEmpty && this.#policy.retryAtMs <= nowMs;
  }

  /**
   * Returns the connection, and dials if necessary. During the wait after a failed dial, rejects
   * with the error of that dial.
   */
  async acquire(): Promise<T> {
    const current = this.current;
    if (current !== undefined) return current;
    const connection = await (this.#dialling ?? this.#dial());
    if (connection.isPooling) return connection;
    // This peer accepts only one message per connection. So the first waiter gets this connection,
    // and the others dial their own.
    if (this.#connection === connection) {
      this.#connection = undefined;
      return connection;
    }
    return await this.#options.dial();
  }

  /**
   * Puts a new connection in place of `old`, which the caller closes.
   *
   * @returns false if the slot has changed in the meantime: the new connection is then not used.
   */
  replace(old: T | undefined, connection: T): boolean {
    const isChanged = this.current !== old || this.#dialling !== undefined;
    if (this.#isClosed || isChanged || !connection.isPooling) return false;
    this.#cancelReap?.();
    this.#keep(connection);
    return true;
  }

  /** Closes the connection; the next user dials. */
  drop(): void {
    this.#cancelReap?.();
    this.#connection?.destroy();
    this.#connection = undefined;
  }

  /** Removes a connection that can no longer be used. */
  forget(connection: T): void {
    if (this.#connection !== connection) return;
    this.#connection = undefined;
    this.#cancelReap?.();
  }

  /**
   * Closes the connection. A dial in progress is not cancelled, but its connection is closed as
   * soon as it opens.
   */
  close(): void {
    this.#isClosed = true;
    this.drop();
  }

  #dial(): Promise<T> {
    const nowMs = this.#options.clock.nowMs();
    if (this.#lastError !== undefined && nowMs < this.#policy.retryAtMs)
      return Promise.reject(repeated(this.#lastError));
    const dialling = this.#options.dial().then(
      (connection) => this.#onDialled(connection),
      (error: unknown) => this.#onFailed(error),
    );
    this.#dialling = dialling;
    return dialling;
  }

  #onDialled(connection: T): T {
    this.#dialling = undefined;
    if (this.#isClosed) {
      connection.destroy();
      throw new RpcError('CLOSED', 'the pool was closed while the peer was dialled');
    }
    this.#keep(connection);
    return connection;
  }

  #keep(connection: T): void {
    this.#policy.onSuccess();
    this.#lastError = undefined;
    this.#connection = connection;
    connection.lastUsedAtMs = this.#options.clock.nowMs();
    if (connection.isPooling) this.#armReap(connection);
  }

  #onFailed(error: unknown): never {
    this.#dialling = undefined;
    this.#policy.onFailure(this.#options.clock.nowMs());
    if (isRpcError(error)) this.#lastError = error;
    throw error;
  }

  /**
   * Arms the timer that closes an idle connection. It is restarted at most once per idle period,
   * however often the connection is used.
   */
  #armReap(connection: T): void {
    const { clock, idleTimeoutMs, onReaped } = this.#options;
    const dueAtMs = connection.lastUsedAtMs + idleTimeoutMs;
    this.#cancelReap = clock.schedule(dueAtMs, () => {
      if (this.#connection !== connection) return;
      if (!connection.isOpen) {
        this.#connection = undefined;
        return;
      }
      const nowMs = clock.nowMs();
      if (connection.isBusy) connection.lastUsedAtMs = nowMs;
      if (nowMs < connection.lastUsedAtMs + idleTimeoutMs) {
        this.#armReap(connection);
        return;
      }
      this.#connection = undefined;
      onReaped();
      connection.retire();
    });
  }
}

/** Copies the failure for another caller, so that each has its own stack. */
function repeated(error: RpcError): RpcError {
  const { refusalCode } = error;
  const refusal = refusalCode === undefined ? {} : { refusalCode };
  return new RpcError(error.code, error.detail, { cause: error, ...refusal });
}

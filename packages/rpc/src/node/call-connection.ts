import { POOLING_CAPABILITY } from '../core/hello.js';
import { RpcError } from '../errors.js';
import { CallerConnection, type CallerConnectionOptions } from './caller-connection.js';
import type { PoolableConnection } from './connection-slot.js';
import type { DialledConnection } from './dialer.js';
import type { PoolOptions } from './pool-options.js';

/** A connection for calls, as a pool keeps it. */
export interface CallConnection extends PoolableConnection {
  readonly calls: CallerConnection;
  /** The time that it took to open. */
  readonly dialMs: number;
  /** @throws RpcError if the pool's `validateCall` forbids the call. */
  check(method: string, mayHaveRun: boolean): void;
}

export interface CallConnectionOptions
  extends Omit<CallerConnectionOptions, 'stream' | 'peer' | 'onRetired' | 'onClosed'> {
  readonly dialMs: number;
  readonly validateCall: PoolOptions['validateCall'];
  readonly onRetired: (connection: CallConnection) => void;
  readonly onClosed: (connection: CallConnection) => void;
}

/** Makes calls over a connection that was dialled for them. */
export function callConnection(
  { stream, identity }: DialledConnection,
  options: CallConnectionOptions,
): CallConnection {
  const calls = new CallerConnection({
    ...options,
    stream,
    peer: identity,
    onRetired: () => options.onRetired(connection),
    onClosed: () => options.onClosed(connection),
  });
  const connection: CallConnection = {
    calls,
    dialMs: options.dialMs,
    check(method, mayHaveRun) {
      const reason = options.validateCall?.(identity, method);
      if (reason === undefined) return;
      const code = mayHaveRun ? 'CONNECTION_CLOSED' : 'HANDSHAKE_FAILED';
      throw new RpcError(code, reason, { mayHaveRun, refusalCode: 'CALL_FORBIDDEN' });
    },
    get isOpen() {
      return calls.isOpen;
    },
    get isBusy() {
      return calls.callCount > 0;
    },
    isPooling: identity.capabilities.includes(POOLING_CAPABILITY),
    lastUsedAtMs: options.clock.nowMs(),
    retire: () => calls.drain(),
    destroy: () => calls.destroy(),
  };
  return connection;
}

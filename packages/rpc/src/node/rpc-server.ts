import {
  type Clock,
  checkOptions,
  createOccasionalLog,
  disposable,
  hostOutputs,
  type Logger,
  type Metrics,
  type OptionRules,
  option,
  systemClock,
} from '@konsul/runtime/internal';
import {
  boundedOption,
  COUNT_BOUNDS,
  DEFAULT_CALL_COUNT_MAX,
  DEFAULT_FRAME_BYTES_MAX,
  DEFAULT_KEEP_ALIVE_INTERVAL_MS,
  DEFAULT_KEEP_ALIVE_TIMEOUT_MS,
  DEFAULT_REQUEST_BYTES_MAX,
  FRAME_BYTES_BOUNDS,
  TIMEOUT_BOUNDS,
} from '../config.js';
import type { PeerIdentity } from '../core/hello.js';
import { refuseOption } from '../errors.js';
import { AnswererConnection } from './answerer-connection.js';
import type { MethodHandler } from './call-context.js';
import { optionsOf } from './call-options.js';
import type { AcceptedConnection } from './protocol-route.js';

export interface RpcServerOptions {
  /**
   * Handlers by method name, or a list of such pairs, as `handle` of a typed method makes them. A map is
   * read at each call, so it may change at any time.
   */
  readonly methods:
    | ReadonlyMap<string, MethodHandler>
    | readonly (readonly [string, MethodHandler])[];
  /** The most running calls per connection; further ones are refused as not run. Default 16384. */
  readonly callCountMax?: number;
  /**
   * The most bytes of the requests of running calls, per connection. Default 64 MiB, or
   * `frameBytesMax` if that is larger.
   */
  readonly requestBytesMax?: number;
  /** The largest accepted frame; use the same value in the listener's identity. Default 16 MiB. */
  readonly frameBytesMax?: number;
  /**
   * How long a caller may be silent before a keep-alive ping is sent, in milliseconds. Default 30
   * s.
   */
  readonly keepAliveIntervalMs?: number;
  /** How long a caller may take to answer a keep-alive ping, in milliseconds. Default 10 s. */
  readonly keepAliveTimeoutMs?: number;
  readonly clock?: Clock;
  readonly logger?: Logger;
  readonly metrics?: Metrics;
}

/** Answers calls; register `accept` with a port listener for protocol `rpc`. */
export interface RpcServer extends AsyncDisposable {
  /**
   * Serves the calls of one connection until it closes.
   *
   * @param limits - a lower limit for this caller. A larger frame closes its connection.
   */
  accept(connection: AcceptedConnection, limits?: Pick<RpcServerOptions, 'frameBytesMax'>): void;
  /** Connections that are open. */
  readonly connectionCount: number;
  /** Calls whose handlers have not ended. */
  readonly callCount: number;
  /**
   * Asks the chosen callers to dial again for further calls, for example because a gateway between
   * them and this server is about to stop. Running calls end on the old connections.
   */
  askToRedial(isChosen: (caller: PeerIdentity, isEncrypted: boolean) => boolean): void;
  /**
   * Tells callers to use another server, lets running calls end for up to `drainTimeoutMs` (default
   * 5 s), and then closes every connection. Repeated calls wait for the first one.
   */
  close(options?: { readonly drainTimeoutMs?: number }): Promise<void>;
}

const RULES: OptionRules<RpcServerOptions> = {
  required: {
    methods: option.rule(
      'a Map of handlers by method name, or a list of such pairs',
      (value) => isMap(value) || isEntryList(value),
    ),
  },
  optional: {
    callCountMax: option.anything,
    requestBytesMax: option.anything,
    frameBytesMax: option.anything,
    keepAliveIntervalMs: option.anything,
    keepAliveTimeoutMs: option.anything,
    clock: option.clock,
    logger: option.logger,
    metrics: option.metrics,
  },
};

const DEFAULT_DRAIN_TIMEOUT_MS = 5_000;

/**
 * Creates a server. Counts `rpc.server.calls`, `rpc.server.failed_calls`,
 * `rpc.server.unknown_method` and `rpc.session.rejected`, and gauges `rpc.server.connections`.
 *
 * @throws RpcError `INVALID_CONFIG`.
 */
export function createRpcServer(options: RpcServerOptions): RpcServer {
  checkOptions(options, RULES, refuseOption);
  const { clock = systemClock } = options;
  const { logger, metrics } = hostOutputs(options);
  const occasionalLog = createOccasionalLog({ logger, clock });
  const resolved = resolveLimits(options);
  const methods = mapOf(options.methods);
  const connections = new Map<
    AnswererConnection,
    Pick<AcceptedConnection, 'hello' | 'isEncrypted'>
  >();
  let onEmpty: (() => void) | undefined;
  let closing: Promise<void> | undefined;

  const remove = (connection: AnswererConnection): void => {
    connections.delete(connection);
    metrics.gauge('rpc.server.connections', connections.size);
    if (connections.size === 0) onEmpty?.();
  };

  const drain = async (timeoutMs: number): Promise<void> => {
    if (connections.size === 0) return;
    const drained = new Promise<void>((resolve) => {
      onEmpty = resolve;
    });
    const cancel = clock.schedule(clock.nowMs() + timeoutMs, () => {
      for (const connection of connections.keys()) connection.destroy();
    });
    for (const connection of connections.keys()) {
      connection.stopPacingBursts();
      connection.drain('the server is going away');
    }
    await drained;
    cancel();
  };

  return disposable<Omit<RpcServer, keyof AsyncDisposable>>({
    accept(accepted, limits) {
      if (closing !== undefined) {
        accepted.stream.destroy();
        return;
      }
      const connection: AnswererConnection = new AnswererConnection({
        ...resolved,
        frameBytesMax: Math.min(resolved.frameBytesMax, limits?.frameBytesMax ?? Infinity),
        connection: accepted,
        methods,
        clock,
        logger,
        metrics,
        occasionalLog,
        onClosed: () => remove(connection),
      });
      connections.set(connection, accepted);
      metrics.gauge('rpc.server.connections', connections.size);
    },
    get connectionCount() {
      return connections.size;
    },
    get callCount() {
      let count = 0;
      for (const connection of connections.keys()) count += connection.callCount;
      return count;
    },
    askToRedial(isChosen) {
      for (const [connection, { hello, isEncrypted }] of connections)
        if (isChosen(hello, isEncrypted)) connection.drain('the caller is asked to dial again');
    },
    close(given) {
      const { drainTimeoutMs = DEFAULT_DRAIN_TIMEOUT_MS } = optionsOf('close', given);
      closing ??= drain(drainTimeoutMs);
      return closing;
    },
  });
}

type ResolvedLimits = Required<
  Pick<RpcServerOptions, 'callCountMax' | 'requestBytesMax' | 'frameBytesMax'>
> & { readonly keepAlive: { readonly intervalMs: number; readonly timeoutMs: number } };

function resolveLimits(options: RpcServerOptions): ResolvedLimits {
  const { callCountMax, requestBytesMax, frameBytesMax } = options;
  const { keepAliveIntervalMs, keepAliveTimeoutMs } = options;
  const frameBytes = boundedOption({ frameBytesMax }, DEFAULT_FRAME_BYTES_MAX, FRAME_BYTES_BOUNDS);
  // With less, even an idle server would refuse a request that fits into a frame.
  const defaultRequestBytes = Math.max(DEFAULT_REQUEST_BYTES_MAX, frameBytes);
  return {
    callCountMax: boundedOption({ callCountMax }, DEFAULT_CALL_COUNT_MAX, COUNT_BOUNDS),
    requestBytesMax: boundedOption({ requestBytesMax }, defaultRequestBytes, {
      min: 1,
      max: Number.MAX_SAFE_INTEGER,
    }),
    frameBytesMax: frameBytes,
    keepAlive: {
      intervalMs: boundedOption(
        { keepAliveIntervalMs },
        DEFAULT_KEEP_ALIVE_INTERVAL_MS,
        TIMEOUT_BOUNDS,
      ),
      timeoutMs: boundedOption(
        { keepAliveTimeoutMs },
        DEFAULT_KEEP_ALIVE_TIMEOUT_MS,
        TIMEOUT_BOUNDS,
      ),
    },
  };
}

/** True for a Map, even of another realm, and for any object with a `get` method. */
function isMap(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return typeof Reflect.get(value, 'get') === 'function';
}

function isEntryList(value: unknown): boolean {
  const isEntry = (entry: unknown): boolean =>
    Array.isArray(entry) && typeof entry[0] === 'string' && typeof entry[1] === 'function';
  return Array.isArray(value) && value.every(isEntry);
}

function mapOf(methods: RpcServerOptions['methods']): ReadonlyMap<string, MethodHandler> {
  if ('get' in methods) return methods;
  const map = new Map<string, MethodHandler>();
  for (const [name, handler] of methods) {
    if (map.has(name)) refuseOption(`methods has two handlers for "${name}"`);
    map.set(name, handler);
  }
  return map;
}

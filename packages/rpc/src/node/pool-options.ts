import {
  type Clock,
  type Logger,
  type Metrics,
  type Network,
  nestedOptions,
  type OptionRules,
  option,
  type Rng,
} from '@konsul/runtime/internal';
import {
  boundedOption,
  COUNT_BOUNDS,
  DEFAULT_CALL_COUNT_MAX,
  DEFAULT_DIAL_TIMEOUT_MS,
  DEFAULT_IDLE_TIMEOUT_MS,
  DEFAULT_KEEP_ALIVE_INTERVAL_MS,
  DEFAULT_KEEP_ALIVE_TIMEOUT_MS,
  DEFAULT_REQUEST_BYTES_MAX,
  TIMEOUT_BOUNDS,
} from '../config.js';
import type { PeerIdentity, ProtocolName } from '../core/hello.js';
import type { KeepAliveOptions } from '../core/index.js';
import type { ReconnectPolicyOptions } from '../core/reconnect-policy.js';
import { type IdentityOptions, identityRule } from '../identity.js';
import { type TlsCredentials, tlsRule } from './tls-options.js';

export interface PoolOptions {
  /** The identity that this process shows to its peers. */
  readonly identity: IdentityOptions;
  /** Dials with TLS, unless `useTls` of a peer is false. Default none. */
  readonly tls?: TlsCredentials | undefined;
  /**
   * The protocol name to use for calls, for ports that serve some calls under a separate protocol.
   * Default `rpc`.
   */
  readonly callProtocol?: ProtocolName;
  /**
   * The source address of connections, for firewalls that expect a certain one. It is not used for
   * peers of the other address family (IPv4 or IPv6). If it is absent or a wildcard, the system
   * chooses.
   */
  readonly localHost?: string;
  /** If false, the process may end while connections are open, and even during a call. Default true. */
  readonly keepsProcessAlive?: boolean;
  /** The time limit for opening a connection, in milliseconds. Default 10 s. */
  readonly dialTimeoutMs?: number;
  /** The time after which an unused connection is closed, in milliseconds. Default 2 min. */
  readonly idleTimeoutMs?: number;
  /**
   * How long a connection for calls may be silent before a keep-alive ping is sent, in
   * milliseconds. Default 30 s.
   */
  readonly keepAliveIntervalMs?: number;
  /** How long the peer may take to answer a keep-alive ping, in milliseconds. Default 10 s. */
  readonly keepAliveTimeoutMs?: number;
  /**
   * How long the write buffer of a connection from `acquire` may go without progress before the
   * connection is closed, in milliseconds. Default 10 s.
   */
  readonly writeStallTimeoutMs?: number;
  /** The most open calls per connection; further ones are refused. Default 16384. */
  readonly callCountMax?: number;
  /** The most bytes of requests that may wait to be sent, per connection. Default 64 MiB. */
  readonly requestBytesMax?: number;
  /** The waiting times after failed dials. Defaults: 100 ms, doubling to 5 s. */
  readonly reconnect?: ReconnectPolicyOptions;
  /**
   * Whether `logger` gets a warning for each peer that cannot be dialled, and a line when that ends.
   * Turn it off if the program reports such peers itself. Default true.
   */
  readonly areDialFaultsLogged?: boolean;
  /**
   * The time for which dials to `host:port` must fail before that warning. It is asked at each
   * failure; answer `Infinity` for a peer that is known to be down. Default 0.
   */
  readonly faultGraceMs?: (address: string) => number;
  /**
   * Asked before each call, with the peer that has answered the dial, and again before `call` returns
   * an answer. Return a reason to fail the call with `refusalCode` `CALL_FORBIDDEN`. Default: none.
   */
  readonly validateCall?: (peer: PeerIdentity, method: string) => string | undefined;
  /** The network to dial on, such as a simulated one. Default: the machine's TCP. */
  readonly network?: Network | undefined;
  readonly clock?: Clock;
  readonly rng?: Rng;
  readonly logger?: Logger;
  readonly metrics?: Metrics;
}

/** The limits of a pool, with every default filled in. */
export interface PoolLimits {
  readonly dialTimeoutMs: number;
  readonly idleTimeoutMs: number;
  readonly writeStallTimeoutMs: number;
  readonly callCountMax: number;
  readonly requestBytesMax: number;
  readonly keepAlive: KeepAliveOptions;
  readonly reconnect: ReconnectPolicyOptions;
}

const RECONNECT_RULES: OptionRules<ReconnectPolicyOptions> = {
  required: {},
  optional: { delayMsMin: option.anything, delayMsMax: option.anything, scale: option.callback },
};

/** The rules for the options of a pool. `resolvePoolLimits` checks the bounds of numbers. */
export const POOL_RULES: OptionRules<PoolOptions> = {
  required: { identity: identityRule },
  optional: {
    tls: tlsRule,
    callProtocol: option.text,
    localHost: option.text,
    keepsProcessAlive: option.flag,
    dialTimeoutMs: option.anything,
    idleTimeoutMs: option.anything,
    keepAliveIntervalMs: option.anything,
    keepAliveTimeoutMs: option.anything,
    writeStallTimeoutMs: option.anything,
    callCountMax: option.anything,
    requestBytesMax: option.anything,
    reconnect: nestedOptions(RECONNECT_RULES),
    areDialFaultsLogged: option.flag,
    faultGraceMs: option.callback,
    validateCall: option.callback,
    network: option.network,
    clock: option.clock,
    rng: option.rng,
    logger: option.logger,
    metrics: option.metrics,
  },
};

const DEFAULT_WRITE_STALL_TIMEOUT_MS = 10_000;

/**
 * Checks the limits of a pool and fills in their defaults.
 *
 * @throws RpcError `INVALID_CONFIG`.
 */
export function resolvePoolLimits(options: PoolOptions): PoolLimits {
  const timeout = (option: Record<string, number | undefined>, fallback: number): number =>
    boundedOption(option, fallback, TIMEOUT_BOUNDS);
  const { dialTimeoutMs, idleTimeoutMs, writeStallTimeoutMs } = options;
  const { keepAliveIntervalMs, keepAliveTimeoutMs, callCountMax, requestBytesMax } = options;
  const { delayMsMin, delayMsMax, scale } = options.reconnect ?? {};
  const reconnect = {
    ...(delayMsMin === undefined ? {} : { delayMsMin: timeout({ delayMsMin }, delayMsMin) }),
    ...(delayMsMax === undefined ? {} : { delayMsMax: timeout({ delayMsMax }, delayMsMax) }),
    ...(scale === undefined ? {} : { scale }),
  };
  return {
    dialTimeoutMs: timeout({ dialTimeoutMs }, DEFAULT_DIAL_TIMEOUT_MS),
    idleTimeoutMs: timeout({ idleTimeoutMs }, DEFAULT_IDLE_TIMEOUT_MS),
    writeStallTimeoutMs: timeout({ writeStallTimeoutMs }, DEFAULT_WRITE_STALL_TIMEOUT_MS),
    callCountMax: boundedOption({ callCountMax }, DEFAULT_CALL_COUNT_MAX, COUNT_BOUNDS),
    requestBytesMax: boundedOption({ requestBytesMax }, DEFAULT_REQUEST_BYTES_MAX, {
      min: 1,
      max: Number.MAX_SAFE_INTEGER,
    }),
    keepAlive: {
      intervalMs: timeout({ keepAliveIntervalMs }, DEFAULT_KEEP_ALIVE_INTERVAL_MS),
      timeoutMs: timeout({ keepAliveTimeoutMs }, DEFAULT_KEEP_ALIVE_TIMEOUT_MS),
    },
    reconnect,
  };
}

import type { ServerOptions as TlsServerOptions } from 'node:https';
import type { Clock, Logger, Metrics, Network, Rng, TurnQueue } from '@konsul/runtime/internal';
import type { LocalAgent } from '../../features/operations/agent/local-agent.js';
import type { Offload } from '../../host.js';
import type { HttpConfig } from '../../kit/http/route.js';
import type { ReadOptions, Requester } from '../../request/requester.js';
import type { Tracer } from '../../request/tracer.js';
import { WAITING_COUNT_MAX } from '../../request/waiting-room.js';
import type { AgentLogger } from '../../telemetry/agent-logger.js';
import type { Auditor } from './auditor.js';
import type { HttpPlace } from './http-place.js';

/** Limits for a listener's clients, besides those of the configuration. */
export interface HttpLimits {
  /**
   * Time limit for receiving the headers, from the start of the connection, or from the first byte
   * of a further request. Default 10 s.
   */
  readonly headerTimeoutMs?: number;
  /**
   * Time limit for receiving a whole request, from its first byte to the end of its body. Default
   * 60 s.
   */
  readonly requestTimeoutMs?: number;
  /** How long an idle connection stays open. Default 2 min. */
  readonly keepAliveTimeoutMs?: number;
  /**
   * Maximum number of requests that are answered at the same time, not counting those that wait for
   * a change. Default 16384.
   */
  readonly requestCountMax?: number;
  /** Maximum number of simultaneous streams and requests that wait for a change. Default 131072. */
  readonly waitingCountMax?: number;
  /**
   * If a client accepts no data of a long answer for this long, the connection is closed. Default 5
   * min.
   */
  readonly stallTimeoutMs?: number;
  /** Memory limit of the cache of finished responses; 0 turns the cache off. Default 32 MiB. */
  readonly responseCacheBytesMax?: number;
  /** The time that running requests have to finish when the server stops. Default 5 s. */
  readonly stopTimeoutMs?: number;
}

/** The objects and settings that an HTTP listener needs. */
export interface HttpServerOptions {
  /** The address to listen on. If the port is 0, the system chooses one. */
  readonly listen: HttpPlace;
  /** The certificate and key; absent: plain HTTP. */
  readonly tls?: Pick<
    TlsServerOptions,
    | 'cert'
    | 'key'
    | 'ca'
    | 'requestCert'
    | 'rejectUnauthorized'
    | 'minVersion'
    | 'ciphers'
    | 'ecdhCurve'
    | 'handshakeTimeout'
    | 'SNICallback'
  >;
  /** Default: the machine's TCP. A Unix socket is always the machine's. */
  readonly network?: Network | undefined;
  readonly requester: Requester;
  readonly local: LocalAgent;
  readonly config: HttpConfig;
  /**
   * Returns a value that changes with each change of the configuration. If absent, the
   * configuration never changes.
   */
  readonly configVersion?: () => unknown;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger?: Logger & Pick<AgentLogger, 'wants'>;
  readonly metrics?: Metrics;
  readonly tracer?: Tracer | undefined;
  readonly limits?: HttpLimits;
  /** The factor for the bounds of the caches. Default 1. */
  readonly cacheShare?: number | undefined;
  /** How long `?cached` may trust the rights of a token. Default: no limit. */
  readonly rightsTtlMs?: () => number;
  /** Whether `?cached` stops answering after that time without a server. Default: no. */
  readonly deniesWhenDown?: () => boolean;
  /** Whether the servers refuse this machine, which ends the answers of `?cached`. Default: no. */
  readonly isRefused?: () => boolean;
  /** Whether `?cached` keeps its answers for three days instead of five minutes. Default: no. */
  readonly keepsForDays?: () => boolean;
  /** Asks when the token of such an answer expires. Default: never. */
  readonly readExpiry?: (caller: ReadOptions) => Promise<number | undefined>;
  /**
   * Returns the reason why requests currently get status 503, or undefined if they are answered
   * normally.
   */
  readonly whyUnavailable?: () => string | undefined;
  /** Records requests and their callers. */
  readonly audit?: Auditor | undefined;
  /** Limits how long the long-running tasks, all taken together, may keep the event loop busy. */
  readonly turns?: TurnQueue;
  /** Default: runs the work directly. */
  readonly offload?: Offload;
}

/** The limits where none are given. */
export const DEFAULT_LIMITS: Required<HttpLimits> = {
  headerTimeoutMs: 10_000,
  requestTimeoutMs: 60_000,
  keepAliveTimeoutMs: 120_000,
  requestCountMax: 16_384,
  waitingCountMax: WAITING_COUNT_MAX,
  stallTimeoutMs: 300_000,
  responseCacheBytesMax: 33_554_432,
  stopTimeoutMs: 5000,
};

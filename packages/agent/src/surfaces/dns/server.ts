import {
  type ByteStream,
  type Clock,
  type DatagramTransport,
  type Endpoint,
  hostOutputs,
  type Logger,
  type MetricLabels,
  type Metrics,
  type StreamTransport,
} from '@konsul/runtime/internal';
import type { DnsSettings } from '../../config/network-settings.js';
import type { DnsCache } from './dns-cache.js';
import { encodeResponse } from './message.js';
import { type DecodedQuery, type DnsQuery, decodeQuery, isReverseQuery } from './query.js';
import type { DnsRecursor } from './recursor.js';
import type { DnsResolver } from './resolver.js';
import { emptyResponse, RCODE, verdictOf } from './response.js';
import { TcpSession } from './tcp-session.js';
import { encodeTrimmed, udpRecordCountMax } from './trim.js';

/** The parts and limits of a DNS server. */
export interface DnsServerOptions {
  readonly datagrams: DatagramTransport;
  readonly streams: StreamTransport;
  readonly resolver: DnsResolver;
  /** A cache that answers repeated questions. If absent, the resolver answers every question. */
  readonly cache?: DnsCache;
  /** Answers queries for names outside the agent's domains, through other servers. */
  readonly recursor?: DnsRecursor;
  readonly settings: Pick<DnsSettings, 'udpAnswerLimit' | 'enableTruncate' | 'disableCompression'>;
  readonly clock: Clock;
  readonly logger?: Logger;
  readonly metrics?: Metrics;
  /** The label `node` of the timings that have Consul's names. */
  readonly nodeName?: string;
  /**
   * Maximum number of queries that are answered at the same time. Further ones are dropped and
   * counted. Default 4096.
   */
  readonly queryCountMax?: number;
  /** Maximum number of TCP connections from one address. Default 64. */
  readonly connectionsPerSourceMax?: number;
  /** A TCP connection without a whole query is closed after this time. Default 10 s. */
  readonly tcpIdleTimeoutMs?: number;
  /**
   * Maximum number of queries of one TCP connection that are answered at the same time. Default 32.
   */
  readonly pipelinedQueryCountMax?: number;
}

/** The addresses where a server listens. */
export interface DnsEndpoints {
  readonly udp: Endpoint;
  readonly tcp: Endpoint;
}

const DEFAULT_QUERY_COUNT_MAX = 4096;
const DEFAULT_CONNECTIONS_PER_SOURCE_MAX = 64;
const DEFAULT_TCP_IDLE_TIMEOUT_MS = 10_000;
const DEFAULT_PIPELINED_QUERY_COUNT_MAX = 32;
/** Maximum number of bytes that wait to be sent: one answer of the maximum size, and some more. */
const TCP_BUFFERED_BYTES_MAX = 256 * 1024;

const REJECTION_CODES = {
  format: RCODE.formatError,
  unsupported: RCODE.notImplemented,
  refused: RCODE.refused,
} as const;

type Transport = 'udp' | 'tcp';

const OVER_UDP = { transport: 'udp' };

/**
 * Answers DNS over UDP and TCP. Counts `dns.queries` by transport, `dns.ready_answers`,
 * `dns.dropped` and `dns.rejected` by reason, and samples `dns.query_time`, `dns.domain_query` and
 * `dns.ptr_query`.
 */
export class DnsServer {
  readonly #options: DnsServerOptions;
  readonly #logger: Logger;
  readonly #metrics: Metrics;
  readonly #nodeLabels: MetricLabels;
  readonly #sessions = new Set<TcpSession>();
  readonly #connectionCounts = new Map<string, number>();
  #queryCount = 0;

  constructor(options: DnsServerOptions) {
    this.#options = options;
    const { logger, metrics } = hostOutputs(options);
    this.#logger = logger;
    this.#metrics = metrics;
    this.#nodeLabels = { node: options.nodeName ?? '' };
  }

  /** Starts the server. If it cannot use its address, rejects, and does not listen at all. */
  async start(): Promise<DnsEndpoints> {
    const { datagrams, streams } = this.#options;
    const udp = await datagrams.listen((from, bytes) => this.#onDatagram(from, bytes));
    try {
      const tcp = await streams.listen((stream) => this.#onStream(stream));
      return { udp, tcp };
    } catch (error) {
      await datagrams.close();
      throw error;
    }
  }

  /** Stops the server. Queries without an answer are dropped. */
  async stop(): Promise<void> {
    for (const session of this.#sessions) session.destroy();
    await Promise.all([this.#options.datagrams.close(), this.#options.streams.close()]);
  }

  #onDatagram(from: Endpoint, bytes: Uint8Array): void {
    const cache = this.#cachedResponse(bytes);
    if (cache !== undefined) {
      this.#options.datagrams.send(from, cache);
      return;
    }
    void this.#answer(bytes, 'udp', from).then((answer) => {
      if (answer !== undefined) this.#options.datagrams.send(from, answer);
    });
  }

  #cachedResponse(bytes: Uint8Array): Uint8Array | undefined {
    const { cache, clock } = this.#options;
    const startedAtMs = clock.nowMs();
    const answer = cache?.find(bytes, startedAtMs);
    if (answer === undefined) return undefined;
    this.#metrics.increment('dns.queries', 1, OVER_UDP);
    const tookMs = clock.nowMs() - startedAtMs;
    this.#metrics.sample('dns.query_time', tookMs, OVER_UDP);
    this.#measureOwnAnswer(bytes, tookMs);
    if (answer === 'rate-limited') {
      const decoded = decodeQuery(bytes);
      return decoded.type === 'query' ? this.#failure(decoded.query, 'udp') : undefined;
    }
    this.#metrics.increment('dns.ready_answers');
    return answer;
  }

  /** Measures a query that the agent has answered without a recursor. */
  #measureOwnAnswer(query: Uint8Array, tookMs: number): void {
    const name = isReverseQuery(query) ? 'dns.ptr_query' : 'dns.domain_query';
    this.#metrics.sample(name, tookMs, this.#nodeLabels);
  }

  #onStream(stream: ByteStream): void {
    const options = this.#options;
    const source = stream.remote.host;
    const count = (this.#connectionCounts.get(source) ?? 0) + 1;
    if (count > (options.connectionsPerSourceMax ?? DEFAULT_CONNECTIONS_PER_SOURCE_MAX)) {
      this.#metrics.increment('dns.dropped', 1, { reason: 'connections' });
      stream.destroy();
      return;
    }
    this.#connectionCounts.set(source, count);
    const session = new TcpSession(stream, {
      clock: options.clock,
      idleTimeoutMs: options.tcpIdleTimeoutMs ?? DEFAULT_TCP_IDLE_TIMEOUT_MS,
      pipelinedQueryCountMax: options.pipelinedQueryCountMax ?? DEFAULT_PIPELINED_QUERY_COUNT_MAX,
      bufferedBytesMax: TCP_BUFFERED_BYTES_MAX,
      answer: (message) => this.#answer(message, 'tcp', stream.remote),
      onBreach: (reason) => this.#metrics.increment('dns.dropped', 1, { reason }),
      onClose: () => this.#onStreamClose(session, source),
    });
    this.#sessions.add(session);
  }

  #onStreamClose(session: TcpSession, source: string): void {
    this.#sessions.delete(session);
    const left = (this.#connectionCounts.get(source) ?? 1) - 1;
    if (left === 0) this.#connectionCounts.delete(source);
    else this.#connectionCounts.set(source, left);
  }

  /**
   * Builds the answer to a message; undefined: send none. Never rejects, so that no message affects
   * other queries.
   */
  async #answer(
    bytes: Uint8Array,
    transport: Transport,
    from: Endpoint,
  ): Promise<Uint8Array | undefined> {
    try {
      return await this.#answerWellFormed(bytes, transport, from);
    } catch (error) {
      this.#metrics.increment('dns.dropped', 1, { reason: 'defect' });
      this.#logger.error('a question was dropped because of a bug in Konsul', { error });
      return undefined;
    }
  }

  async #answerWellFormed(
    bytes: Uint8Array,
    transport: Transport,
    from: Endpoint,
  ): Promise<Uint8Array | undefined> {
    const decoded = decodeQuery(bytes);
    if (decoded.type !== 'query') return this.#reject(decoded);
    const { clock, queryCountMax } = this.#options;
    if (this.#queryCount >= (queryCountMax ?? DEFAULT_QUERY_COUNT_MAX)) {
      this.#metrics.increment('dns.dropped', 1, { reason: 'overload' });
      return undefined;
    }
    const startedAtMs = clock.nowMs();
    this.#queryCount += 1;
    try {
      return await this.#resolve(decoded.query, { bytes, transport, from });
    } catch (error) {
      // Catch the error and answer with a failure: a query must never crash the agent.
      this.#logger.error('question could not be answered', { name: decoded.query.name, error });
      return this.#failure(decoded.query, transport);
    } finally {
      this.#queryCount -= 1;
      this.#metrics.sample('dns.query_time', clock.nowMs() - startedAtMs, { transport });
    }
  }

  async #resolve(
    query: DnsQuery,
    asked: { readonly bytes: Uint8Array; readonly transport: Transport; readonly from: Endpoint },
  ): Promise<Uint8Array> {
    const { recursor, cache, clock } = this.#options;
    const startedAtMs = clock.nowMs();
    const { transport, from } = asked;
    this.#metrics.increment('dns.queries', 1, { transport });
    const lookup = cache?.begin();
    const { resolver } = lookup ?? this.#options;
    const recordCountMax = transport === 'udp' ? udpRecordCountMax(query) : undefined;
    const resolution = await resolver.resolve(query, from.host, recordCountMax);
    if (resolution.type === 'answered') {
      const { response } = resolution;
      const bytes = encodeTrimmed(response, this.#trimSettings(transport));
      if (transport === 'udp') lookup?.keep(asked.bytes, { response, bytes });
      this.#measureOwnAnswer(asked.bytes, clock.nowMs() - startedAtMs);
      return bytes;
    }
    const answer = await recursor?.forward(asked.bytes, transport);
    const verdict = verdictOf(answer);
    const own = verdict === 'found' ? undefined : await resolution.instead?.(verdict === 'denied');
    if (own !== undefined) return encodeTrimmed(own, this.#trimSettings(transport));
    return answer ?? this.#failure(query, transport);
  }

  #reject(decoded: Exclude<DecodedQuery, { type: 'query' }>): Uint8Array | undefined {
    if (decoded.type === 'drop') {
      this.#metrics.increment('dns.dropped', 1, { reason: decoded.reason });
      return undefined;
    }
    this.#metrics.increment('dns.rejected', 1, { reason: decoded.rcode });
    const response = emptyResponse(decoded.query, REJECTION_CODES[decoded.rcode]);
    return encodeResponse(response, { isCompressed: false, isTruncated: false }).bytes;
  }

  /** Encodes a SERVFAIL response to a query. */
  #failure(query: DnsQuery, transport: Transport): Uint8Array {
    const response = {
      ...emptyResponse(query, RCODE.serverFailure),
      isRecursionAvailable: this.#options.recursor !== undefined,
    };
    return encodeTrimmed(response, this.#trimSettings(transport));
  }

  #trimSettings(transport: Transport): Parameters<typeof encodeTrimmed>[1] {
    const { settings } = this.#options;
    return {
      transport,
      udpAnswerLimit: settings.udpAnswerLimit,
      isTruncationShown: settings.enableTruncate,
      isCompressed: !settings.disableCompression,
    };
  }
}

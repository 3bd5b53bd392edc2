import {
  createSecureServer,
  createServer,
  type Http2SecureServer,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import type { Socket } from 'node:net';
import type { Transport } from '@konsul/client/fetch';
import { PlanFollower } from '@konsul/mesh/internal';
import type { Rng } from '@konsul/runtime/core';
import {
  type Clock,
  createOccasionalLog,
  type Endpoint,
  formatEndpoint,
  hostLookups,
  type Logger,
  type Metrics,
  type Network,
  plainAddress,
  SourceLimits,
} from '@konsul/runtime/internal';
import type { AgentConfig } from '../../config/agent-config.js';
import { demandUsable } from '../../config/certificate-files.js';
import { grpcTlsOf } from '../../config/xds-settings.js';
import type { OwnSidecars } from '../../features/operations/sidecars/agent/own-sidecars.js';
import { listenHost, openListener } from '../../kit/open-listener.js';
import type { Conditions } from '../../telemetry/conditions.js';
import { loadCertificate } from '../http/http-listeners.js';
import { listenAt, type OpenPlace, placeText } from '../http/http-place.js';
import { OpenConnections } from '../http/open-connections.js';
import type { Status } from './feed.js';
import { occasionalLogger } from './occasional-logger.js';
import { trailersOf, XdsStream, type XdsStreamOptions } from './xds-stream.js';

const SERVICE = '/envoy.service.discovery.v3.AggregatedDiscoveryService';
const METHOD = `${SERVICE}/StreamAggregatedResources`;
const SETTINGS = { settings: { maxConcurrentStreams: 100 }, maxSessionMemory: 100 };
const KEEP_ALIVE_PROBE_MS = 30_000;
/** A connection without a stream is closed after this time. */
const UNUSED_MS_MAX = 60_000;
const NEEDS_TLS = 'this cluster sends the keys of sidecars only over TLS: use ports.grpc_tls';

export interface XdsListenersOptions {
  readonly config: AgentConfig;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly conditions: Conditions;
  readonly sidecars: Pick<OwnSidecars, 'link'>;
  readonly network?: Network | undefined;
  /** The way to the agent's API with a token. An empty one stands for the agent's default token. */
  readonly transportFor: (token: string) => Transport;
}

/** The ports at which Envoy and gRPC clients get their configuration. */
export class XdsListeners {
  readonly #options: XdsListenersOptions;
  readonly #shared: Omit<XdsStreamOptions, 'followerFor' | 'linkFor' | 'sidecarRefusal'>;
  readonly #ports: OpenPlace[] = [];
  readonly #secureServers: Http2SecureServer[] = [];
  readonly #streamLimits = new SourceLimits(() => this.#streamCountMax);
  readonly #connections = new OpenConnections(() => this.#connectionCountMax);
  readonly #streams = new Set<XdsStream>();
  /** The reads that the streams of one token share. */
  readonly #followers = new Map<string, { readonly follower: PlanFollower; userCount: number }>();

  constructor(options: XdsListenersOptions) {
    this.#options = { ...options, logger: occasionalLogger(options) };
    const { config, clock, metrics, conditions } = options;
    this.#shared = {
      clock,
      metrics,
      conditions,
      datacenter: config.datacenter,
      log: createOccasionalLog(options),
      everywhere: listenHost('0.0.0.0'),
      lookUp: async (name) => (await hostLookups.all(name)).map(({ address }) => address),
    };
  }

  /** Rejects with AgentError: LISTEN_FAILED for an address, INVALID_CONFIG for a certificate. */
  async start(): Promise<void> {
    const { grpc = [], grpcTls = [] } = this.#options.config.listeners;
    for (const place of grpc) await this.#listen(place, false);
    for (const place of grpcTls) await this.#listen(place, true);
  }

  /**
   * Reads and checks the certificate of a configuration.
   *
   * @returns a function that makes new connections use it.
   */
  prepareReload(next: AgentConfig): () => void {
    if (this.#secureServers.length === 0) return () => undefined;
    const tls = certificateOf(next);
    return () => {
      for (const server of this.#secureServers) server.setSecureContext(tls);
    };
  }

  /** Closes all ports and connections. Proxies keep their configuration. */
  async stop(): Promise<void> {
    const closed = this.#ports.splice(0).map((port) => port.close());
    for (const stream of this.#streams) stream.end('unavailable', 'the agent stops');
    this.#connections.cutAllBut([]);
    await Promise.all(closed);
  }

  /** The limit for one address. */
  get #streamCountMax(): number {
    return this.#options.config.limits.httpMaxConnectionsPerClient || Infinity;
  }

  /** The default allows more connections than streams, so that a surplus stream learns why it is refused. */
  get #connectionCountMax(): number {
    const { grpcMaxConnectionsPerClient: given } = this.#options.config.limits;
    return (given ?? 2 * this.#streamCountMax) || Infinity;
  }

  async #listen(place: Endpoint, isSecure: boolean): Promise<void> {
    const { config, clock, logger, network } = this.#options;
    const secure = isSecure
      ? createSecureServer({ ...SETTINGS, ...certificateOf(config) })
      : undefined;
    const server = secure ?? createServer(SETTINGS);
    if (secure !== undefined) this.#secureServers.push(secure);
    server.on('connection', (socket: Socket) => {
      socket.setNoDelay().setKeepAlive(true, KEEP_ALIVE_PROBE_MS);
      if (this.#connections.add(socket) !== undefined) socket.destroy();
    });
    const sidecarRefusal = !isSecure && config.securityFile !== undefined ? NEEDS_TLS : undefined;
    server.on('session', (session) => {
      const closeLater = () =>
        clock.schedule(clock.nowMs() + UNUSED_MS_MAX, () => session.destroy());
      let [openCount, cancel] = [0, closeLater()];
      session.once('close', () => cancel());
      session.on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
        openCount += 1;
        cancel();
        stream.once('close', () => {
          openCount -= 1;
          if (openCount === 0 && !session.destroyed) cancel = closeLater();
        });
        this.#serve(stream, headers, sidecarRefusal);
      });
    });
    const protocol = isSecure ? 'xDS with TLS' : 'xDS';
    const port = await openListener(protocol, formatEndpoint(place), () =>
      listenAt(server, place, network),
    );
    this.#ports.push(port);
    server.on('error', (error) =>
      logger.error('an xDS connection could not be accepted', { error }),
    );
    logger.info('listening', { protocol, address: placeText(port.place) });
  }

  #serve(
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    sidecarRefusal: string | undefined,
  ): void {
    stream.on('error', () => undefined);
    if (stream.destroyed || stream.closed) return;
    // A web page cannot send this content type to another site.
    const isGrpc =
      headers[':method'] === 'POST' && headers['content-type']?.startsWith('application/grpc');
    const refuse = (status: Status, reason: string): void => {
      const head = { ':status': isGrpc ? 200 : 415, 'content-type': 'application/grpc' };
      // Node closes a stream that nobody reads once this is sent. `close` would reset it before that.
      stream.respond({ ...head, ...trailersOf(status, reason) }, { endStream: true });
    };
    const source = plainAddress(stream.session?.socket.remoteAddress ?? '');
    if (!isGrpc || headers[':path'] !== METHOD) {
      refuse(
        'unimplemented',
        `only ${METHOD} is served; "konsul connect envoy" writes a bootstrap for it`,
      );
    } else if (this.#streamLimits.take(source)) {
      stream.once('close', () => this.#streamLimits.release(source));
      this.#accept(stream, headers, sidecarRefusal);
    } else {
      const reason = `${source} has ${this.#streamCountMax} streams, the most that limits.http_max_conns_per_client allows`;
      this.#shared.log.warn(`limit ${source}`, 'an xDS stream is refused', { reason });
      refuse('exhausted', reason);
    }
  }

  #accept(
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    sidecarRefusal: string | undefined,
  ): void {
    const { config, transportFor, metrics, sidecars } = this.#options;
    const bearer = /^Bearer +(\S+)$/i.exec(headers.authorization ?? '')?.[1];
    const token = String(headers['x-consul-token'] ?? bearer ?? '').trim();
    const newFollower = () =>
      new PlanFollower({ ...this.#options, transport: transportFor(token) });
    const shared = this.#followers.get(token) ?? { follower: newFollower(), userCount: 0 };
    shared.userCount += 1;
    this.#followers.set(token, shared);
    const served = new XdsStream(stream, {
      ...this.#shared,
      // A key that was read for an earlier stream proves no right of this one.
      followerFor: (isProxy) => (isProxy && config.acl.isEnabled ? newFollower() : shared.follower),
      linkFor: (proxyId) => sidecars.link(proxyId, token),
      sidecarRefusal,
    });
    metrics.gauge('xds.server.streams', this.#streams.add(served).size);
    stream.once('close', () => {
      this.#streams.delete(served);
      metrics.gauge('xds.server.streams', this.#streams.size);
      shared.userCount -= 1;
      if (shared.userCount === 0) this.#followers.delete(token);
    });
  }
}

function certificateOf(config: AgentConfig): ReturnType<typeof loadCertificate> {
  const tls = loadCertificate('tls.grpc', grpcTlsOf(config.settings, config.tls), config.limits);
  demandUsable('tls.grpc', tls);
  return tls;
}

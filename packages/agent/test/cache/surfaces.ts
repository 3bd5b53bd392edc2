import type { IncomingMessage } from 'node:http';
import { gunzipSync } from 'node:zlib';
import {
  type DatagramHandler,
  type DatagramTransport,
  type Metrics,
  type StreamTransport,
  seededRng,
  silentLogger,
  silentMetrics,
  TurnQueue,
} from '@konsul/runtime/internal';
import { decode, encode, type RecordType } from 'dns-packet';
import { defaultSettings } from '../../src/config/defaults.js';
import { catalogRoutes } from '../../src/features/data/catalog/routes.js';
import { healthRoutes } from '../../src/features/data/health/routes.js';
import { kvRoutes } from '../../src/features/data/kv/routes.js';
import { resolveHost } from '../../src/host.js';
import type { HttpConfig } from '../../src/kit/http/route.js';
import type { Requester } from '../../src/request/requester.js';
import { catalogBackends } from '../../src/surfaces/dns/catalog-backend.js';
import { DnsCache } from '../../src/surfaces/dns/dns-cache.js';
import { DnsResolver } from '../../src/surfaces/dns/resolver.js';
import { DnsServer } from '../../src/surfaces/dns/server.js';
import type { Auditor } from '../../src/surfaces/http/auditor.js';
import { Dispatcher } from '../../src/surfaces/http/dispatcher.js';
import { Exchange } from '../../src/surfaces/http/exchange.js';
import type { RenderedResponse } from '../../src/surfaces/http/rendered-response.js';
import { Responder } from '../../src/surfaces/http/responder.js';
import { createFakeLocal } from '../http/fake-local.js';
import { defaultConfig } from '../http/http-harness.js';
import type { AgentName, SmallCluster } from './small-cluster.js';

/** The settings of an agent that a reload changes. */
export interface Reloadable {
  defaultToken: string;
  /** The version of the configuration. A reload increments it. */
  version: number;
}

export interface HttpResult {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface SurfaceOptions {
  readonly settings: Reloadable;
  /** Memory limit for cached answers; 0 turns the cache off. */
  readonly responseCacheBytesMax: number;
  readonly metrics?: Metrics;
  readonly audit?: Auditor;
}

/** The HTTP and DNS surfaces of one agent, without sockets. */
export class Surfaces {
  readonly turns: TurnQueue = new TurnQueue();
  readonly #cluster: SmallCluster;
  readonly #responder: Responder;
  readonly #questions: DnsCache;
  readonly #answers = new Map<number, (bytes: Uint8Array) => void>();
  #receive: DatagramHandler = () => undefined;
  #lastId = 0;

  constructor(cluster: SmallCluster, agent: AgentName, options: SurfaceOptions) {
    const { settings, responseCacheBytesMax, metrics = silentMetrics, audit } = options;
    const { clock, paths } = cluster;
    const shared = { clock, rng: seededRng(1), requester: paths[agent], metrics };
    const configVersion = (): number => settings.version;
    const config: HttpConfig = {
      ...defaultConfig,
      isServer: agent !== 'client',
      get acl() {
        return {
          ...defaultConfig.acl,
          isEnabled: true,
          tokens: { default: settings.defaultToken },
        };
      },
    };
    const context = {
      ...shared,
      local: createFakeLocal(),
      turns: this.turns,
      offload: resolveHost().offload,
      logger: silentLogger,
      config,
    };
    const routes = [kvRoutes, catalogRoutes, healthRoutes].flatMap((of) => of(context));
    const dispatcher = new Dispatcher(context, { routes, metrics, audit });
    const caching = { configVersion, responseCacheBytesMax, audit };
    this.#cluster = cluster;
    this.#responder = new Responder({ ...context, ...caching, dispatcher });

    const { dns } = defaultSettings;
    const backendOver = catalogBackends({
      ...{ ...shared, ...dns, datacenter: 'dc1', nodeName: agent, segment: '' },
      token: () => settings.defaultToken,
      translatesWanAddresses: false,
    });
    const resolverOver = (requester: Requester): DnsResolver =>
      new DnsResolver({
        ...{ ...shared, settings: dns, domains: ['consul.'], hasRecursor: false },
        backend: backendOver(requester),
      });
    this.#questions = new DnsCache({ ...shared, resolverOver, configVersion });
    const datagrams = {
      listen: async (receive: DatagramHandler) => {
        this.#receive = receive;
      },
      send: (_: unknown, bytes: Uint8Array) =>
        this.#answers.get(Buffer.from(bytes).readUInt16BE())?.(bytes),
    };
    void new DnsServer({
      ...{ ...shared, settings: dns, resolver: resolverOver(shared.requester) },
      ...(responseCacheBytesMax === 0 ? {} : { cache: this.#questions }),
      datagrams: datagrams as unknown as DatagramTransport,
      streams: { listen: async () => undefined } as unknown as StreamTransport,
    }).start();
  }

  async get(
    url: string,
    headers: Readonly<Record<string, string>> = {},
    signal?: AbortSignal,
  ): Promise<HttpResult> {
    const message = { method: 'GET', url, headers, socket: {} } as IncomingMessage;
    const exchange = new Exchange(message, this.#cluster.clock.nowMs());
    signal?.addEventListener('abort', () => exchange.cancel());
    const plan = this.#responder.plan(exchange);
    return await resultOf(plan.type === 'work' ? await plan.run() : plan);
  }

  /** Asks over UDP. @returns the response code, and the records of each section in a fixed order. */
  async dig(name: string, type: RecordType): Promise<unknown> {
    const { flags = 0, answers, authorities, additionals } = decode(await this.ask(name, type));
    const sorted = (records: readonly unknown[] = []): string[] =>
      records.map((record) => JSON.stringify(record)).sort();
    return { flags, records: [answers, authorities, additionals].map(sorted) };
  }

  ask(name: string, type: RecordType, udpPayloadSize = 4096): Promise<Buffer> {
    this.#lastId += 1;
    const id = this.#lastId;
    const additionals = [{ type: 'OPT', name: '.', udpPayloadSize } as never];
    const question = encode({ type: 'query', id, questions: [{ name, type }], additionals });
    return new Promise((resolve) => {
      this.#answers.set(id, (bytes) => resolve(Buffer.from(bytes)));
      this.#receive({ host: '127.0.0.1', port: 1 }, question);
    });
  }

  stop(): void {
    this.#responder.stop();
    this.#questions.stop();
  }
}

async function resultOf(response: RenderedResponse): Promise<HttpResult> {
  const { status, head } = response;
  const pairs = head.flatMap((name, at) => (at % 2 === 0 ? [[name, head[at + 1]]] : []));
  const { 'Content-Length': _, 'Content-Encoding': coding, ...headers } = Object.fromEntries(pairs);
  if (response.type === 'stream') throw new Error('no route of these tests streams');
  if (response.type === 'long') {
    let body = response.start.join('');
    for await (const piece of response.rest) body += piece;
    return { status, headers, body };
  }
  const { body } = response;
  const bytes = typeof body === 'string' ? Buffer.from(body, 'latin1') : Buffer.from(body);
  return { status, headers, body: String(coding === 'gzip' ? gunzipSync(bytes) : bytes) };
}

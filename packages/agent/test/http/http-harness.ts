import { request as sendRequest } from 'node:http';
import {
  createSystemRng,
  type Endpoint,
  type Logger,
  type Metrics,
  seededRng,
  type TurnQueue,
} from '@konsul/runtime/internal';
import type { VirtualClock } from '@konsul/simulation';
import { problemOfAnswer } from '../../../../test/support/openapi-check.mjs';
import { defaultSettings } from '../../src/config/defaults.js';
import type { HttpConfig } from '../../src/kit/http/route.js';
import type { Authorizer } from '../../src/request/authorizer.js';
import type { StateHolder } from '../../src/store/state-holder.js';
import { createAuditor } from '../../src/surfaces/http/auditor.js';
import type { HttpLimits } from '../../src/surfaces/http/http-options.js';
import { createHttpServer, type HttpServer } from '../../src/surfaces/http/http-server.js';
import type { AuditTrail } from '../../src/telemetry/audit-trail.js';
import { stillClock } from '../support/still-clock.js';
import { createFakeLocal, type FakeLocal } from './fake-local.js';
import { MemoryRequester } from './memory-requester.js';

/** An answer of the HTTP API as it was received. */
export interface HttpAnswer {
  readonly status: number;
  /** Headers, with their names in the original letter case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  readonly bytes: Uint8Array;
}

export interface HttpCall {
  readonly body?: string | Uint8Array;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
  /** The answer shows stored data that the API's types do not allow. */
  readonly isUntyped?: boolean;
}

export interface HarnessOptions {
  readonly config?: Partial<HttpConfig>;
  readonly limits?: HttpLimits;
  readonly logger?: Logger;
  readonly metrics?: Metrics;
  /** Holds the state that is served. Default: an empty state. */
  readonly holder?: StateHolder;
  /** Decides what callers may do. Default: everything. */
  readonly authorizer?: Authorizer;
  /** Records who did what. */
  readonly trail?: AuditTrail;
  readonly logsReads?: boolean;
  readonly turns?: TurnQueue;
  /** Serves HTTPS, which the harness's own requests do not speak. */
  readonly tls?: { readonly cert: string; readonly key: string };
}

export const defaultConfig: HttpConfig = {
  datacenter: 'dc1',
  nodeName: 'node-1',
  domain: 'consul',
  altDomain: undefined,
  segment: '',
  isDev: false,
  advertiseAddress: '127.0.0.1',
  translateWanAddresses: false,
  discoveryMaxStaleMs: 0,
  defaultQueryTimeMs: 300_000,
  maxQueryTimeMs: 600_000,
  disableCoordinates: false,
  http: { ...defaultSettings.http, headerBytesMax: 16_384 },
  ui: { isEnabled: false, contentPath: '/ui/' },
  limits: {
    httpMaxConnectionsPerClient: 200,
    kvMaxValueBytes: 524_288,
    txnMaxRequestBytes: 524_288,
  },
  connect: { defaultIntentionPolicy: undefined },
  acl: {
    isEnabled: false,
    defaultPolicy: 'allow',
    downPolicy: 'extend-cache',
    tokens: { default: undefined },
  },
};

/** A real HTTP API on its own port, with its state in memory. */
export class HttpHarness {
  readonly clock: VirtualClock = stillClock();
  readonly requester: MemoryRequester;
  readonly local: FakeLocal;
  readonly server: HttpServer;
  #endpoint: Endpoint = { host: '127.0.0.1', port: 0 };

  constructor(options: HarnessOptions = {}) {
    const { config = {}, limits = {}, logger, metrics, holder, authorizer, trail } = options;
    this.requester = new MemoryRequester(this.clock, holder, authorizer);
    this.local = createFakeLocal(authorizer);
    const { clock } = this;
    const audit = { logsReads: options.logsReads ?? false };
    this.server = createHttpServer({
      audit:
        trail &&
        createAuditor({
          rng: createSystemRng(),
          trail,
          clock,
          authorizer: this.local.authorizer,
          config: { ...defaultConfig, ...config, audit },
        }),
      listen: this.#endpoint,
      requester: this.requester,
      local: this.local,
      config: { ...defaultConfig, ...config },
      clock: this.clock,
      rng: seededRng(1),
      limits,
      ...(options.turns === undefined ? {} : { turns: options.turns }),
      ...(options.tls === undefined ? {} : { tls: options.tls }),
      ...(logger === undefined ? {} : { logger }),
      ...(metrics === undefined ? {} : { metrics }),
    });
  }

  get endpoint(): Endpoint {
    return this.#endpoint;
  }

  async start(): Promise<this> {
    this.#endpoint = (await this.server.start()) as Endpoint;
    return this;
  }

  stop(): Promise<void> {
    return this.server.stop();
  }

  get(path: string, call: HttpCall = {}): Promise<HttpAnswer> {
    return this.send('GET', path, call);
  }

  put(path: string, body?: unknown): Promise<HttpAnswer> {
    if (body === undefined) return this.send('PUT', path);
    const isRaw = typeof body === 'string' || body instanceof Uint8Array;
    return this.send('PUT', path, { body: isRaw ? body : JSON.stringify(body) });
  }

  send(method: string, path: string, call: HttpCall = {}): Promise<HttpAnswer> {
    const { body, headers = {}, signal } = call;
    return new Promise((resolve, reject) => {
      const outgoing = sendRequest(
        {
          ...this.#endpoint,
          method,
          path,
          headers,
          agent: false,
          ...(signal === undefined ? {} : { signal }),
        },
        (incoming) => {
          const chunks: Uint8Array[] = [];
          incoming.on('data', (chunk: Uint8Array) => chunks.push(chunk));
          incoming.on('error', reject);
          incoming.on('end', () => {
            const bytes = Buffer.concat(chunks);
            const raw = incoming.rawHeaders;
            const pairs = raw.flatMap((name, at) =>
              at % 2 === 0 ? [[name, raw[at + 1] ?? '']] : [],
            );
            const status = incoming.statusCode ?? 0;
            const { 'content-type': contentType, 'content-encoding': encoding } = incoming.headers;
            const seen = { status, contentType, text: bytes.toString() };
            const problem =
              encoding || call.isUntyped ? undefined : problemOfAnswer(`${method} ${path}`, seen);
            if (problem !== undefined)
              reject(new Error(`not as in the OpenAPI document: ${problem}`));
            resolve({
              status,
              headers: Object.fromEntries(pairs),
              body: bytes.toString(),
              bytes,
            });
          });
        },
      );
      outgoing.on('error', reject);
      outgoing.end(body);
    });
  }
}

/**
 * Waits, one turn of the event loop at a time, until `isSo` returns true. The limit on turns is
 * high because a command's module may have to be loaded meanwhile.
 */
export async function until(isSo: () => boolean): Promise<void> {
  for (let turn = 0; turn < 2_000_000; turn += 1) {
    if (isSo()) return;
    await new Promise((resolve) => setImmediate(resolve));
  }
  throw new Error('it has not become so');
}

export function parse(answer: HttpAnswer): unknown {
  return JSON.parse(answer.body);
}

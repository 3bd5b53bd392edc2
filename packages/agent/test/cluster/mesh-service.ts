import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import {
  connect,
  createSecureContext,
  createServer,
  type PeerCertificate,
  type SecureContext,
  type SecureContextOptions,
  type Server,
} from 'node:tls';
import type { AgentProcess } from './cluster-harness.js';

const WAIT = '60s';
/** The pause before a proxy asks its agent again after a failed request. */
const RETRY_MS = 500;
const CALL_TIMEOUT_MS = 20_000;
/** The pause between calls. It leaves CPU time for the agents on a machine with two cores. */
const PAUSE_MS = 20;

interface Roots {
  readonly ActiveRootID: string;
  readonly Roots: readonly { readonly RootCert: string }[];
}

interface Leaf {
  readonly CertPEM: string;
  readonly PrivateKeyPEM: string;
  readonly ServiceURI: string;
  readonly ValidBefore: string;
}

/**
 * A service that uses mutual TLS like a proxy. It gets its trusted roots and its own certificate
 * from its agent, and follows changes to both with blocking queries.
 */
export class MeshService {
  readonly name: string;
  readonly #agent: AgentProcess;
  readonly #ending = new AbortController();
  #roots: Roots | undefined;
  #leaf: Leaf | undefined;
  #context: SecureContext | undefined;
  #server: Server | undefined;
  #port = 0;
  /**
   * `leafCount` is the number of certificates that the service has received. `rootIds` holds every
   * root that it has seen as the active one.
   */
  leafCount = 0;
  readonly rootIds: Set<string> = new Set();

  constructor(name: string, agent: AgentProcess) {
    this.name = name;
    this.#agent = agent;
  }

  get uri(): string {
    return this.#leaf?.ServiceURI ?? '';
  }

  /** Gets the roots and a certificate from the agent, then listens. */
  async start(): Promise<void> {
    await Promise.all([
      this.#follow<Roots>('/v1/agent/connect/ca/roots', (roots) => {
        this.#roots = roots;
        this.rootIds.add(roots.ActiveRootID);
      }),
      this.#follow<Leaf>(`/v1/agent/connect/ca/leaf/${this.name}`, (leaf) => {
        this.#leaf = leaf;
        this.leafCount += 1;
      }),
    ]);
    const server = createServer({ ...this.#material, requestCert: true }, (socket) => {
      socket.on('error', () => undefined);
      socket.end(this.name);
    });
    // Ignore the error here: the caller sees the connection end, and counts the failure.
    server.on('tlsClientError', () => undefined);
    this.#server = server.listen(0, this.#agent.host);
    await once(server, 'listening');
    this.#port = (server.address() as AddressInfo).port;
  }

  stop(): void {
    this.#ending.abort();
    this.#server?.close();
  }

  /** Opens a new connection and reads an answer. Rejects if either side refuses the other. */
  async call(other: MeshService): Promise<void> {
    const socket = connect({
      ...(this.#context === undefined ? {} : { secureContext: this.#context }),
      host: other.#agent.host,
      port: other.#port,
      checkServerIdentity: (_, peer) => identityProblem(peer, other.uri),
    });
    socket.setTimeout(CALL_TIMEOUT_MS, () => socket.destroy(new Error('no answer')));
    const answer = await text(socket);
    if (answer !== other.name) throw new Error(`${other.name} ended the connection`);
  }

  get #material(): SecureContextOptions {
    const { CertPEM: cert = '', PrivateKeyPEM: key = '' } = this.#leaf ?? {};
    return { cert, key, ca: this.#roots?.Roots.map(({ RootCert }) => RootCert) ?? [] };
  }

  /**
   * Watches a path with blocking queries, and passes each new value to `take`. Resolves after the
   * first value; the watch continues in the background.
   */
  async #follow<T>(path: string, take: (value: T) => void): Promise<void> {
    const { signal } = this.#ending;
    const ask = async (index: string): Promise<string> => {
      const {
        status,
        headers,
        text: body,
      } = await this.#agent.http(`${path}?index=${index}&wait=${WAIT}`, { signal });
      if (status !== 200) throw new Error(`${path}: ${status} ${body}`);
      const next = headers.get('X-Consul-Index') ?? '0';
      if (next === index) return next;
      take(JSON.parse(body) as T);
      if (this.#leaf === undefined || this.#roots === undefined) return next;
      this.#context = createSecureContext(this.#material);
      this.#server?.setSecureContext(this.#material);
      return next;
    };
    let index = await ask('0');
    const goOn = async (): Promise<void> => {
      while (!signal.aborted) {
        try {
          index = await ask(index);
        } catch {
          await delay(RETRY_MS);
        }
      }
    };
    void goOn();
  }
}

function identityProblem({ subjectaltname }: PeerCertificate, uri: string): Error | undefined {
  return subjectaltname === `URI:${uri}` ? undefined : new Error(`${subjectaltname} is not ${uri}`);
}

/** Services that call each other all the time, with a new connection for each call. */
export class MeshTraffic {
  readonly failures: string[] = [];
  readonly #callCounts = new Map<MeshService, number>();
  readonly #running: Promise<void>[] = [];
  #isOver = false;

  add(service: MeshService): void {
    this.#callCounts.set(service, 0);
    this.#running.push(this.#callOthers(service));
  }

  /** The number of calls that a service has made and received. */
  callCountOf(service: MeshService): number {
    return this.#callCounts.get(service) ?? 0;
  }

  /** Stops making calls. Resolves when the last calls have ended. */
  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#running);
    for (const service of this.#callCounts.keys()) service.stop();
  }

  async #callOthers(from: MeshService): Promise<void> {
    for (let at = 0; !this.#isOver; at += 1) {
      const others = [...this.#callCounts.keys()].filter((service) => service !== from);
      const to = others[at % others.length];
      if (to !== undefined) await this.#call(from, to);
      await delay(PAUSE_MS);
    }
  }

  async #call(from: MeshService, to: MeshService): Promise<void> {
    await from.call(to).catch((error: unknown) => {
      this.failures.push(`${from.name} to ${to.name}: ${String(error)}`);
    });
    for (const each of [from, to]) this.#callCounts.set(each, this.callCountOf(each) + 1);
  }
}

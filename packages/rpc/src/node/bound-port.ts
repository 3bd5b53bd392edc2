import type { Server } from 'node:net';
import {
  type Clock,
  type Endpoint,
  type ServerPort,
  serverPort,
  sleep,
} from '@konsul/runtime/internal';
import { RpcError } from '../errors.js';
import type { PortListenerOptions } from './port-options.js';
import { listening } from './sockets.js';

/** The primary of `node:cluster` frees a shared port a moment after its last worker has closed it. */
const REBIND_PAUSE_MS = 50;
const REBIND_COUNT_MAX = 20;

type Place = Pick<PortListenerOptions, 'host' | 'port' | 'isExclusive' | 'network'>;

/** The listening socket of a port listener. It can stop sharing its port with other workers. */
export class BoundPort {
  readonly #place: Place;
  readonly #clock: Clock;
  readonly #createServer: () => Server;
  #isExclusive: boolean;
  #port: ServerPort | undefined;
  #binding: Promise<Endpoint> | undefined;
  #endpoint: Endpoint | undefined;

  constructor(place: Place, clock: Clock, createServer: () => Server) {
    this.#place = place;
    this.#clock = clock;
    this.#createServer = createServer;
    this.#isExclusive = place.isExclusive === true;
  }

  /** Undefined while it does not listen. */
  get endpoint(): Endpoint | undefined {
    return this.#endpoint;
  }

  /** True from `listen` to `close`. */
  get isOpen(): boolean {
    return this.#port !== undefined;
  }

  listen(): Promise<Endpoint> {
    this.#binding = this.#bind();
    return this.#binding;
  }

  async makeExclusive(): Promise<void> {
    const wasExclusive = this.#isExclusive;
    this.#isExclusive = true;
    if (this.#binding === undefined || !this.#mayBeShared()) return;
    if (!wasExclusive) this.#binding = this.#binding.then(() => this.#bindAgain());
    await this.#binding;
  }

  async close(): Promise<void> {
    const port = this.#port;
    this.#port = undefined;
    this.#binding = undefined;
    this.#endpoint = undefined;
    await port?.close();
  }

  #mayBeShared(): boolean {
    const { port, network } = this.#place;
    // An import would load `node:child_process` into every program.
    return port !== 0 && network === undefined && process.getBuiltinModule('node:cluster').isWorker;
  }

  async #bind(): Promise<Endpoint> {
    const { host, port, network } = this.#place;
    this.#port = serverPort(this.#createServer(), network);
    const bound = await listening(this.#port, { host, port }, { isExclusive: this.#isExclusive });
    this.#endpoint = { host, port: bound.port };
    return this.#endpoint;
  }

  async #bindAgain(): Promise<Endpoint> {
    // The promise waits for the accepted connections, which stay open.
    void this.#port?.close();
    for (let attempt = 1; this.isOpen; attempt += 1) {
      try {
        return await this.#bind();
      } catch (error) {
        const isInUse = (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
        if (!isInUse || attempt === REBIND_COUNT_MAX) {
          this.#endpoint = undefined;
          throw error;
        }
      }
      await sleep(this.#clock, REBIND_PAUSE_MS);
    }
    throw new RpcError('CLOSED', 'the port was closed before it listened');
  }
}

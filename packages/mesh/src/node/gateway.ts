import { createServer, type Server, type Socket } from 'node:net';
import { FollowedValue } from '@konsul/discovery';
import { pick } from '@konsul/runtime/core';
import { type Place, parseServerName } from '../core/index.js';
import { HELLO_BYTES_MAX, readClientHello } from '../wire/client-hello.js';
import { dial } from './dial.js';
import { type GatewayList, GatewayLists } from './gateway-lists.js';
import type { MeshWorld } from './mesh-world.js';
import { ServerDoor } from './server-door.js';
import { splice } from './splice.js';
import { stopIfFailed } from './stop-if-failed.js';
import { TrafficMeter } from './traffic-meter.js';

/** First byte of an agent's connection that continues with TLS. Source: the server port of `@konsul/rpc`. */
const SERVER_TLS_BYTE = 0x03;
const HELLO_MS_MAX = 5000;
/** Connections that have not said yet where they want to go, for all callers together. */
const UNKNOWN_COUNT_MAX = 2000;

export interface GatewayOptions {
  readonly world: MeshWorld;
  readonly listen: Place;
  readonly datacenter: string;
}

/** The destination of a connection to a service. */
interface ServiceWish {
  readonly list: GatewayList;
  /** The datacenter that the connection leads to. */
  readonly datacenter: string;
}

/** The destination of a connection: a service, or the server that a name in the hello asks for. */
type Wish = ServiceWish | { readonly serverName: string };

/** A connection to a destination, with the labels of its metrics. */
interface Passage {
  readonly target: Socket;
  readonly labels: { readonly source_dc: string; readonly target_dc: string };
}

/**
 * The one port by which a datacenter is entered. It reads the server name of a TLS hello, and passes the
 * connection on as it is: to the proxy of a service, to a server, or to the gateway of another datacenter. It has
 * no key and no certificate.
 */
export class Gateway {
  readonly #options: GatewayOptions;
  readonly #lists: GatewayLists;
  readonly #door: ServerDoor;
  readonly #roots: FollowedValue;
  readonly #server: Server;
  readonly #unknown = new Set<Socket>();
  readonly #passed = new Set<Socket>();
  readonly #meter: TrafficMeter;
  #trustDomain = '';

  constructor(options: GatewayOptions) {
    const { world } = options;
    this.#options = options;
    this.#lists = new GatewayLists(world);
    this.#door = new ServerDoor(world, options.datacenter);
    this.#meter = new TrafficMeter(world.clock);
    this.#roots = new FollowedValue(world, {
      path: 'agent/connect/ca/roots',
      onValue: (text = '{}') => {
        this.#trustDomain = (JSON.parse(text) as { TrustDomain?: string }).TrustDomain ?? '';
      },
    });
    this.#server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) =>
      this.#onSocket(socket),
    );
  }

  /** Resolves with the port when connections can come. */
  start(): Promise<number> {
    return stopIfFailed(this, () => this.#listen());
  }

  async #listen(): Promise<number> {
    // Servers pass without the roots, so start even in a datacenter that has none or no leader.
    await this.#roots.start().catch((error: unknown) => {
      this.#options.world.logger.warn('services cannot be called yet', { error });
      this.#roots.followLater();
    });
    const { listen } = this.#options;
    return await new Promise((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(listen, () => {
        const address = this.#server.address();
        resolve(typeof address === 'object' && address !== null ? address.port : listen.port);
      });
    });
  }

  /** Number of connections that are passed on. */
  get connectionCount(): number {
    return this.#passed.size;
  }

  /** Takes no new connections. Resolves when the open ones have ended. */
  async drain(): Promise<void> {
    await new Promise((resolve) => this.#server.close(resolve));
  }

  /** Ends all connections. */
  stop(): void {
    this.#server.close();
    this.#roots.stop();
    for (const socket of [...this.#unknown, ...this.#passed]) socket.destroy();
  }

  #onSocket(socket: Socket): void {
    socket.on('error', () => undefined);
    if (this.#unknown.size >= UNKNOWN_COUNT_MAX) {
      this.#refuse(socket, 'too many new connections');
      return;
    }
    this.#unknown.add(socket);
    const { clock } = this.#options.world;
    const cancelLate = clock.schedule(clock.nowMs() + HELLO_MS_MAX, () =>
      this.#refuse(socket, 'no whole hello in time'),
    );
    const known = (): void => {
      cancelLate();
      this.#unknown.delete(socket);
    };
    socket.once('close', known);
    const onEnd = (): void => void socket.destroy();
    socket.once('end', onEnd);
    let read: Buffer = Buffer.alloc(0);
    const onData = (bytes: Buffer): void => {
      read = read.length === 0 ? bytes : Buffer.concat([read, bytes]);
      const wish = this.#wishOf(read);
      if (wish === 'incomplete' && read.length <= HELLO_BYTES_MAX) return;
      socket.off('data', onData);
      socket.off('end', onEnd);
      socket.pause();
      known();
      if (typeof wish === 'string') this.#refuse(socket, wish);
      else void this.#pass(socket, read, wish);
    };
    socket.on('data', onData);
  }

  /** Reads the destination; a text says why there is none. */
  #wishOf(read: Buffer): Wish | string {
    const { datacenter } = this.#options;
    const isServers = read[0] === SERVER_TLS_BYTE;
    const hello = readClientHello(read, isServers ? 1 : 0);
    if (hello.type === 'incomplete') return 'incomplete';
    if (hello.type === 'malformed') return 'no TLS hello';
    const { serverName } = hello;
    if (isServers) return { serverName };
    const target = parseServerName(serverName, this.#trustDomain);
    if (target === undefined) return this.#foreignName(serverName);
    const { service, subset } = target;
    return target.datacenter === datacenter.toLowerCase()
      ? { list: { type: 'service', service, subset }, datacenter }
      : {
          list: { type: 'gateways', datacenter: target.datacenter },
          datacenter: target.datacenter,
        };
  }

  #foreignName(serverName: string): string {
    if (serverName === '') return 'the hello names no server';
    return /\.internal\.[\w-]+\./.test(serverName)
      ? `the caller belongs to another trust domain, so its datacenter is in no federation with this one: "${serverName}"`
      : `no service of this mesh: "${serverName}"`;
  }

  async #pass(socket: Socket, read: Buffer, wish: Wish): Promise<void> {
    const { world } = this.#options;
    this.#passed.add(socket);
    this.#reportCount();
    socket.once('close', () => {
      this.#passed.delete(socket);
      this.#reportCount();
    });
    try {
      const { target, labels } =
        'serverName' in wish
          ? await this.#connectServer(socket, wish.serverName)
          : { target: await this.#connect(wish), labels: this.#labelsOf(wish) };
      world.metrics.increment('mesh_gateway.connections_total', 1, labels);
      target.write(read);
      const passed = splice(socket, target, () => end());
      const end = this.#meter.add(passed, ({ sent, received }) => {
        world.metrics.increment('mesh_gateway.bytes_sent', sent, labels);
        world.metrics.increment('mesh_gateway.bytes_received', received, labels);
      });
    } catch (error) {
      this.#refuse(socket, error instanceof Error ? error.message : String(error));
    }
  }

  #reportCount(): void {
    const { world, datacenter } = this.#options;
    world.metrics.gauge('mesh_gateway.connections', this.#passed.size, { datacenter });
  }

  /** Connects to a server. If that fails, the caller gets the reason as a TLS alert. */
  async #connectServer(caller: Socket, serverName: string): Promise<Passage> {
    const passage = await this.#door.open(serverName);
    if ('alert' in passage) {
      await new Promise((resolve) => caller.write(passage.alert, resolve));
      throw new Error(passage.reason);
    }
    const labels = { source_dc: passage.source, target_dc: this.#options.datacenter };
    return { target: passage.target, labels };
  }

  /** The origin of a service's call from outside is not known, since TLS hides it. */
  #labelsOf({ datacenter }: ServiceWish): Passage['labels'] {
    const own = this.#options.datacenter;
    return { source_dc: datacenter === own ? 'unknown' : own, target_dc: datacenter };
  }

  /** Connects to one of the addresses, in random order. */
  async #connect({ list }: ServiceWish): Promise<Socket> {
    const { world } = this.#options;
    const left = [...(await this.#lists.get(list))];
    let reason: unknown = new Error(`nothing healthy for ${Object.values(list).join(' ')}`);
    for (;;) {
      const place = pick(world.rng, left);
      if (place === undefined) throw reason;
      left.splice(left.indexOf(place), 1);
      try {
        return await dial(place, world.clock);
      } catch (error) {
        reason = error;
      }
    }
  }

  #refuse(socket: Socket, reason: string): void {
    const { world } = this.#options;
    world.metrics.increment('mesh_gateway.refused');
    world.logger.info('connection refused', { from: socket.remoteAddress, reason });
    socket.destroy();
  }
}

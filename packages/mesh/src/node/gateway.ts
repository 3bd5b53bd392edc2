import type { Socket } from 'node:net';
import type { Place } from '../core/proxy-plan.js';
import type { Refusal } from '../wire/tls-alert.js';
import { limitedLog } from './limited-log.js';
import type { MeshWorld } from './mesh-world.js';
import { Newcomers } from './newcomers.js';
import { PortServer } from './port-server.js';
import { type Greeting, readGreeting } from './read-greeting.js';
import { ServerHandler } from './server-handler.js';
import { ServiceHandler } from './service-handler.js';
import { splice } from './splice.js';
import { stopIfFailed } from './stop-if-failed.js';
import { TrafficMeter } from './traffic-meter.js';

export interface GatewayOptions {
  readonly world: MeshWorld;
  readonly listen: Place;
  readonly datacenter: string;
}

/** A connection to a destination, with the labels of its metrics. */
interface Passage {
  readonly target: Socket;
  readonly labels: { readonly source_dc: string; readonly target_dc: string };
}

/**
 * The single entry port of a datacenter. It reads the server name in a TLS hello, and forwards the
 * connection unchanged: to the proxy of a service, to a server, or to the gateway of another
 * datacenter. It has no key and no certificate.
 */
export class Gateway {
  readonly #options: GatewayOptions;
  readonly #services: ServiceHandler;
  readonly #servers: ServerHandler;
  readonly #port: PortServer;
  readonly #newcomers: Newcomers<Socket>;
  readonly #meter: TrafficMeter;
  readonly #log: ReturnType<typeof limitedLog>;
  #connectionCount = 0;

  constructor(options: GatewayOptions) {
    const { world, datacenter } = options;
    this.#options = options;
    this.#services = new ServiceHandler(world, datacenter);
    this.#servers = new ServerHandler(world, datacenter);
    this.#meter = new TrafficMeter(world.clock);
    this.#log = limitedLog(world, 'info', 'connection refused');
    this.#newcomers = new Newcomers(world.clock, (socket, reason) => this.#refuse(socket, reason));
    this.#port = new PortServer({ allowHalfOpen: true }, world.logger, (socket) => {
      this.#newcomers.add(socket);
      socket.once('close', () => this.#newcomers.remove(socket));
      readGreeting(socket, (greeting) => {
        this.#newcomers.remove(socket);
        if (typeof greeting === 'string') this.#refuse(socket, greeting);
        else void this.#pass(socket, greeting);
      });
    });
  }

  /** Resolves with the port once the gateway accepts connections. */
  start(): Promise<number> {
    return stopIfFailed(this, async () => {
      this.#reportZeros();
      await this.#services.start();
      return await this.#port.listen(this.#options.listen);
    });
  }

  /** Number of connections that are passed on. */
  get connectionCount(): number {
    return this.#connectionCount;
  }

  /** Stops accepting connections. Resolves when the open ones have ended. */
  drain(): Promise<void> {
    return this.#port.drain();
  }

  /** Ends all connections. */
  stop(): void {
    this.#port.stop();
    this.#services.stop();
  }

  /** Calls {@link stop}, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.stop();
  }

  async #pass(socket: Socket, greeting: Greeting): Promise<void> {
    const { metrics } = this.#options.world;
    const passage = await this.#open(greeting);
    if ('alert' in passage) {
      await new Promise((resolve) => socket.write(passage.alert, resolve));
      this.#refuse(socket, passage.reason);
      return;
    }
    const { target, labels } = passage;
    metrics.increment('mesh_gateway.connections_total', 1, labels);
    this.#countOpen(1);
    target.write(greeting.bytes);
    const passed = splice(socket, target, () => {
      this.#countOpen(-1);
      end();
    });
    const end = this.#meter.add(passed, ({ sent, received }) => {
      metrics.increment('mesh_gateway.bytes_sent', sent, labels);
      metrics.increment('mesh_gateway.bytes_received', received, labels);
    });
  }

  async #open({ isOfServer, serverName }: Greeting): Promise<Passage | Refusal> {
    const own = this.#options.datacenter;
    const passage = await (isOfServer ? this.#servers : this.#services).open(serverName);
    if ('alert' in passage) return passage;
    const { target } = passage;
    if ('source' in passage)
      return { target, labels: { source_dc: passage.source, target_dc: own } };
    // For a call into this datacenter, the source datacenter is unknown, because TLS hides the
    // caller's identity.
    const source = passage.datacenter === own ? 'unknown' : own;
    return { target, labels: { source_dc: source, target_dc: passage.datacenter } };
  }

  /** Lets a dashboard tell an idle gateway from a missing one. Other labels are unknown before a call. */
  #reportZeros(): void {
    const { world, datacenter } = this.#options;
    const inbound = { source_dc: 'unknown', target_dc: datacenter };
    this.#countOpen(0);
    world.metrics.increment('mesh_gateway.refused', 0);
    world.metrics.increment('mesh_gateway.connections_total', 0, inbound);
    world.metrics.increment('mesh_gateway.bytes_sent', 0, inbound);
    world.metrics.increment('mesh_gateway.bytes_received', 0, inbound);
  }

  #countOpen(change: number): void {
    const { world, datacenter } = this.#options;
    this.#connectionCount += change;
    world.metrics.gauge('mesh_gateway.connections', this.#connectionCount, { datacenter });
  }

  #refuse(socket: Socket, reason: string): void {
    this.#options.world.metrics.increment('mesh_gateway.refused');
    this.#log({ from: socket.remoteAddress, reason });
    socket.destroy();
  }
}

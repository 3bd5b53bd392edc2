import type { Socket } from 'node:net';
import type { Upstream } from '../core/index.js';
import type { CallingService } from './calling-service.js';
import { limitedLog } from './limited-log.js';
import { PortServer } from './port-server.js';
import { ServiceDialer } from './service-dialer.js';
import { splice } from './splice.js';
import type { TrafficMeter } from './traffic-meter.js';

export interface UpstreamPortOptions extends Upstream {
  readonly caller: CallingService;
  readonly meter: TrafficMeter;
}

/** A port of this machine that leads to a service of the mesh. */
export class UpstreamPort {
  readonly #options: UpstreamPortOptions;
  readonly #dialer: ServiceDialer;
  readonly #port: PortServer;
  readonly #warn: ReturnType<typeof limitedLog>;
  readonly #forgetIdentity: () => void;
  #openCount = 0;

  constructor(options: UpstreamPortOptions) {
    const { world, identity } = options.caller;
    this.#options = options;
    this.#warn = limitedLog(world, 'warn', 'a connection has no way to its service');
    this.#dialer = new ServiceDialer(options.caller, { ...options, allowHalfOpen: true });
    this.#port = new PortServer(
      { allowHalfOpen: true, pauseOnConnect: true },
      world.logger,
      (socket) => void this.#pass(socket),
    );
    this.#forgetIdentity = identity.onChange(() => {
      if (identity.refusal !== undefined) this.#port.disconnect();
    });
  }

  async start(): Promise<number> {
    await this.#dialer.start();
    const port = await this.#port.listen(this.#options.listen);
    this.#reportZeros();
    return port;
  }

  /** Takes no new connections. Resolves when the open ones have ended. */
  drain(): Promise<void> {
    return this.#port.drain();
  }

  stop(): void {
    this.#forgetIdentity();
    this.#dialer.stop();
    this.#port.stop();
  }

  #reportZeros(): void {
    const { caller, service } = this.#options;
    const { metrics } = caller.world;
    const labels = { service: caller.identity.service, upstream: service };
    metrics.gauge('connect.upstream.open', this.#openCount, labels);
    for (const result of ['connected', 'failed']) {
      metrics.increment('connect.upstream.connections', 0, { ...labels, result });
    }
    metrics.increment('connect.upstream.bytes_sent', 0, labels);
    metrics.increment('connect.upstream.bytes_received', 0, labels);
  }

  async #pass(socket: Socket): Promise<void> {
    const { caller, service, meter } = this.#options;
    const { metrics } = caller.world;
    const labels = { service: caller.identity.service, upstream: service };
    const countOpen = (change: number): void => {
      this.#openCount += change;
      metrics.gauge('connect.upstream.open', this.#openCount, labels);
    };
    try {
      const target = await this.#dialer.connect();
      metrics.increment('connect.upstream.connections', 1, { ...labels, result: 'connected' });
      countOpen(1);
      const passed = splice(socket, target, () => {
        countOpen(-1);
        end();
      });
      const end = meter.add(passed, ({ sent, received }) => {
        metrics.increment('connect.upstream.bytes_sent', sent, labels);
        metrics.increment('connect.upstream.bytes_received', received, labels);
      });
    } catch (error) {
      metrics.increment('connect.upstream.connections', 1, { ...labels, result: 'failed' });
      this.#warn({ ...labels, error });
      socket.destroy();
    }
  }
}

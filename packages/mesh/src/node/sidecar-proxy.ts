import type { Cancel } from '@konsul/runtime';
import type { Place, ProxyPlan } from '../core/proxy-plan.js';
import { CallingService } from './calling-service.js';
import { sendHeartbeats } from './heartbeat.js';
import { inboundPort } from './inbound-port.js';
import type { MeshWorld } from './mesh-world.js';
import { PortServer } from './port-server.js';
import { stopIfFailed } from './stop-if-failed.js';
import { TrafficMeter } from './traffic-meter.js';
import { UpstreamPort } from './upstream-port.js';

interface Port {
  /** Resolves with the number of the port. */
  start(): Promise<number>;
  drain(): Promise<void>;
  stop(): void;
}

const INBOUND = 'inbound ';

export interface SidecarProxyOptions {
  /**
   * The id of the proxy's registration. With it, the agent knows that the proxy runs, and takes it
   * out of the mesh's lists while its token is refused. Default: the agent is told nothing.
   */
  readonly proxyId?: string | undefined;
}

/**
 * The proxy of one service. It accepts callers whom intentions allow, and forwards them to the
 * service. It also opens a local port for each upstream that the service calls.
 */
export class SidecarProxy {
  readonly #caller: CallingService;
  readonly #meter: TrafficMeter;
  /**
   * The open ports. The key is the JSON of the upstream or inbound settings that a port was opened
   * for.
   */
  readonly #ports = new Map<string, Port>();
  /** Closed ports whose connections have not all ended yet. */
  readonly #draining = new Map<Port, Promise<void>>();
  readonly #proxyId: string | undefined;
  #stopHeartbeats: Cancel | undefined;
  #applied: Promise<void> = Promise.resolve();
  #isEnding = false;
  #inboundPort: number | undefined;

  constructor(
    world: MeshWorld,
    service: string,
    ownDatacenter: string,
    options: SidecarProxyOptions = {},
  ) {
    this.#proxyId = options.proxyId;
    this.#caller = new CallingService(world, service, ownDatacenter);
    this.#meter = new TrafficMeter(world.clock);
  }

  /**
   * The port to which other proxies connect. If the plan let the system choose the port, this is
   * the chosen one.
   */
  get inboundPort(): number | undefined {
    return this.#inboundPort;
  }

  /** Gets the certificate, then opens the ports of the plan. */
  async start(plan: ProxyPlan): Promise<void> {
    await stopIfFailed(this, async () => {
      await this.#caller.start();
      await this.apply(plan);
    });
    if (this.#proxyId === undefined || this.#isEnding) return;
    this.#stopHeartbeats ??= sendHeartbeats(this.#caller.world, this.#proxyId);
  }

  /**
   * Opens and closes ports to match the plan. Open connections continue, even on a port that
   * closes. If a port cannot be opened, opens the others and then rejects.
   */
  apply(plan: ProxyPlan): Promise<void> {
    const applied = this.#applied.catch(() => undefined).then(() => this.#apply(plan));
    this.#applied = applied;
    return applied;
  }

  /**
   * Stops accepting callers, and resolves when all connections have ended. The ports to upstream
   * services close after the last caller has left, since the service may need them to answer.
   */
  async drain(): Promise<void> {
    this.#isEnding = true;
    this.#stopHeartbeats?.();
    await this.#applied.catch(() => undefined);
    await Promise.all(this.#close((key) => key.startsWith(INBOUND)));
    this.#close(() => true);
    await Promise.all(this.#draining.values());
  }

  stop(): void {
    this.#isEnding = true;
    this.#stopHeartbeats?.();
    this.#caller.stop();
    for (const port of [...this.#ports.values(), ...this.#draining.keys()]) port.stop();
    this.#ports.clear();
  }

  /** Calls {@link stop}, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.stop();
  }

  async #apply(plan: ProxyPlan): Promise<void> {
    const { service, inbound, healthPort, upstreams, ignored = [], envoyOnly = [] } = plan;
    if (this.#isEnding) return;
    const caller = this.#caller;
    const { world, identity } = caller;
    if (service !== identity.service) {
      throw new Error(`the proxy of "${identity.service}" must start anew to serve "${service}"`);
    }
    if (ignored.length > 0) {
      world.logger.warn('settings have no effect in this proxy', {
        service,
        settings: ignored,
        envoyActsOn: envoyOnly,
      });
    }
    const meter = this.#meter;
    const wanted = new Map<string, () => Port>();
    for (const upstream of upstreams) {
      wanted.set(JSON.stringify(upstream), () => new UpstreamPort({ ...upstream, caller, meter }));
    }
    if (inbound !== undefined) {
      const create = (): Port => inboundPort({ ...inbound, world, identity, meter });
      wanted.set(INBOUND + JSON.stringify(inbound), create);
    }
    if (healthPort !== undefined) {
      wanted.set(JSON.stringify(healthPort), () => healthPortAt(healthPort, world));
    }
    this.#close((key) => !wanted.has(key));
    const missing = [...wanted].filter(([key]) => !this.#ports.has(key));
    const results = await Promise.allSettled(missing.map(([key, make]) => this.#open(key, make())));
    const failed = results.find((result) => result.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
  }

  async #open(key: string, port: Port): Promise<void> {
    this.#ports.set(key, port);
    try {
      const number = await port.start();
      if (key.startsWith(INBOUND)) this.#inboundPort = number;
    } catch (error) {
      this.#ports.delete(key);
      port.stop();
      throw error;
    }
  }

  /**
   * Closes the selected ports.
   * @returns one promise per port, which resolves when its connections have ended.
   */
  #close(isMeant: (key: string) => boolean): readonly Promise<void>[] {
    const meant = [...this.#ports].filter(([key]) => isMeant(key));
    return meant.map(([key, port]) => {
      this.#ports.delete(key);
      const drained = port.drain().then(() => {
        port.stop();
        this.#draining.delete(port);
      });
      this.#draining.set(port, drained);
      return drained;
    });
  }
}

/** A port that closes each connection. If it is taken, the proxy's upstreams work nevertheless. */
function healthPortAt(place: Place, { logger }: MeshWorld): Port {
  const server = new PortServer({}, logger, (socket) => socket.destroy());
  const onError = (error: unknown): number => {
    logger.warn('the port for the health check of the proxy cannot be opened', { error });
    return 0;
  };
  return {
    start: () => server.listen(place).catch(onError),
    drain: () => server.drain(),
    stop: () => server.stop(),
  };
}

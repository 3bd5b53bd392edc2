import type * as Grpc from '@grpc/grpc-js';
import type { CallOutcome } from '../core/call-outcome.js';
import { type Instance, instanceKeys } from '../core/instance.js';
import type { ChosenInstance, DiscoveredService } from '../node/discover.js';
import { report } from '../node/service-call.js';
import type { GrpcLibrary } from './grpc-library.js';
import { InstanceConnection } from './instance-connection.js';

/** The name of the load balancing policy. */
export const POLICY = 'konsul';
/** The channel option in which the resolver passes a {@link Route}. Subchannels ignore its prefix. */
export const ROUTE = 'grpc.internal.no_subchannel.konsul_route';

export interface Route {
  readonly service: DiscoveredService;
  /** The port in the target, which overrides the one in the catalogue. */
  readonly port: number | undefined;
  readonly connectTimeoutMs: number;
}

type Helper = Grpc.experimental.ChannelControlHelper;
type PickResult = Grpc.experimental.PickResult;

/** grpc-js does not report a call that ends between its pick and its start. */
const START_MS_MAX = 5000;
const NO_PICK = { subchannel: null, status: null, onCallStarted: null, onCallEnded: null };

class PolicyConfig implements Grpc.experimental.TypedLoadBalancingConfig {
  static createFromJson(): PolicyConfig {
    return new PolicyConfig();
  }

  getLoadBalancerName(): string {
    return POLICY;
  }

  toJsonObject(): object {
    return { [POLICY]: {} };
  }
}

export function registerBalancer(grpc: GrpcLibrary): void {
  const Balancer = class extends ServiceBalancer {
    constructor(helper: Helper) {
      super(grpc, helper);
    }
  };
  grpc.experimental.registerLoadBalancerType(POLICY, Balancer, PolicyConfig);
}

/**
 * Lets the discovered service choose the instance of each call, among those with a connection. It
 * connects to the instances of the nearest datacenter, and to those of others once calls go there.
 */
class ServiceBalancer implements Grpc.experimental.LoadBalancer {
  readonly #grpc: GrpcLibrary;
  readonly #helper: Helper;
  readonly #connections = new Map<string, InstanceConnection>();
  readonly #usedDatacenters = new Set<string>();
  #options: Grpc.ChannelOptions = {};

  constructor(grpc: GrpcLibrary, helper: Helper) {
    this.#grpc = grpc;
    this.#helper = helper;
  }

  updateAddressList(
    ...[list, , options]: Parameters<Grpc.experimental.LoadBalancer['updateAddressList']>
  ): boolean {
    const route: Route | undefined = options[ROUTE];
    if (route === undefined) {
      const details = list.ok ? `the policy needs a target "${POLICY}:NAME"` : list.error.details;
      const picker = { pick: () => this.#unavailable(details) };
      this.#helper.updateState(this.#grpc.connectivityState.TRANSIENT_FAILURE, picker, details);
      return true;
    }
    this.#options = options;
    const listed = new Set(route.service.instances.map((one) => this.#connectionTo(one, route)));
    for (const [key, connection] of this.#connections) {
      if (listed.has(connection)) continue;
      connection.close();
      this.#connections.delete(key);
    }
    this.#publish(route);
    return true;
  }

  /** Connections that were used connect again by themselves. */
  exitIdle(): void {}

  /** The subchannels own the pauses between attempts. */
  resetBackoff(): void {}

  destroy(): void {
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }

  getTypeName(): string {
    return POLICY;
  }

  #connectionTo(instance: Instance, route: Route): InstanceConnection {
    const address = { host: instance.address, port: route.port ?? instance.port };
    const key = `${instanceKeys.keyOf(instance)} ${address.host} ${address.port}`;
    const connection =
      this.#connections.get(key) ??
      new InstanceConnection(
        this.#grpc,
        { instance, subchannel: this.#helper.createSubchannel(address, this.#options) },
        route.connectTimeoutMs,
        () => this.#publish(route),
      );
    this.#connections.set(key, connection);
    return connection;
  }

  /** Gives the channel its state and a new picker, which makes it pick again for waiting calls. */
  #publish(route: Route): void {
    const { READY, CONNECTING, TRANSIENT_FAILURE } = this.#grpc.connectivityState;
    const listed = route.service.instances.map((one) => this.#connectionTo(one, route));
    const nearest = listed.find(({ failure }) => failure === undefined);
    if (nearest !== undefined) this.#usedDatacenters.add(nearest.instance.datacenter);
    this.#connect();
    const all = [...this.#connections.values()];
    const served = new Set(all.filter((one) => one.isReady).map((one) => one.instance.datacenter));
    // A call waits for a connection only if its datacenter has no other.
    const skipped = all
      .filter(
        (one) => one.failure !== undefined || (!one.isReady && served.has(one.instance.datacenter)),
      )
      .map(({ instance }) => instance);
    const failure = all.find((one) => one.failure !== undefined)?.failure;
    const isConnecting = all.some((one) => one.failure === undefined);
    const state = served.size > 0 ? READY : isConnecting ? CONNECTING : TRANSIENT_FAILURE;
    const picker = { pick: () => this.#pick(route, skipped, failure) };
    this.#helper.updateState(state, picker, state === READY ? null : (failure ?? null));
  }

  #connect(): void {
    for (const connection of this.#connections.values()) {
      if (this.#usedDatacenters.has(connection.instance.datacenter)) connection.connect();
    }
  }

  #pick(route: Route, skipped: readonly Instance[], failure: string | undefined): PickResult {
    const { PickResultType } = this.#grpc.experimental;
    let instance: ChosenInstance;
    try {
      instance = route.service.choose(skipped);
    } catch (error) {
      const last = failure === undefined ? '' : `; last error: ${failure}`;
      return this.#unavailable(`${(error as Error).message}${last}`);
    }
    const connection = this.#connectionTo(instance, route);
    if (!connection.isReady) {
      instance.release();
      this.#usedDatacenters.add(instance.datacenter);
      this.#connect();
      if (connection.failure === undefined)
        return { pickResultType: PickResultType.QUEUE, ...NO_PICK };
      return this.#pick(route, [...skipped, instance], connection.failure);
    }
    const timer = setTimeout(instance.release, START_MS_MAX).unref();
    return {
      pickResultType: PickResultType.COMPLETE,
      subchannel: connection.subchannel,
      status: null,
      onCallStarted: () => clearTimeout(timer),
      onCallEnded: (code) => report(instance, this.#outcomeOf(code)),
    };
  }

  /** Calls with `waitForReady` wait in spite of this result. */
  #unavailable(details: string): PickResult {
    const { experimental, status, Metadata } = this.#grpc;
    return {
      ...NO_PICK,
      pickResultType: experimental.PickResultType.TRANSIENT_FAILURE,
      status: { code: status.UNAVAILABLE, details, metadata: new Metadata() },
    };
  }

  #outcomeOf(code: Grpc.status): CallOutcome {
    const { CANCELLED, UNAVAILABLE, DEADLINE_EXCEEDED } = this.#grpc.status;
    if (code === CANCELLED) return 'unknown';
    return code === UNAVAILABLE || code === DEADLINE_EXCEEDED ? 'failure' : 'success';
  }
}

import type * as Grpc from '@grpc/grpc-js';
import { parseServiceHost } from '../core/service-host.js';
import { DiscoveryError, isDiscoveryError } from '../errors.js';
import { CalledServices, type ServiceCallOptions } from '../node/called-services.js';
import { type StopFunction, stopFunction } from '../node/stop-function.js';
import type { GrpcLibrary } from './grpc-library.js';
import { POLICY, ROUTE, type Route, registerBalancer } from './service-balancer.js';

const SCHEME = 'konsul';
/** The pause before the agent is asked again for a first list. */
const RETRY_MS = 1000;

/**
 * Lets clients of grpc-js call services by name, with a target such as
 * `konsul:web.service.global.consul` or `konsul:web`. Each call goes to the instance that `fetch`
 * would choose. Call it once, before the first client is created.
 *
 * @param grpc - the module that your clients use. A resolver is known to only one copy of grpc-js.
 * @returns a function that stops following the services. Open channels keep their last lists.
 * @throws DiscoveryError UNSUPPORTED if `grpc` is not grpc-js 1.14 or newer.
 * @example
 * ```ts
 * registerServiceResolver(grpc);
 * const client = new Greeter('konsul:web.service.consul', grpc.credentials.createInsecure());
 * ```
 */
export function registerServiceResolver(
  grpc: GrpcLibrary,
  options: ServiceCallOptions = {},
): StopFunction {
  if (typeof grpc?.experimental?.statusOrFromValue !== 'function') {
    const text = 'the first argument must be the module @grpc/grpc-js, from 1.14 on';
    throw new DiscoveryError('UNSUPPORTED', text);
  }
  // A channel holds its list for a long time without asking again, so no list may be dropped.
  const services = new CalledServices(options, Number.POSITIVE_INFINITY);
  registerBalancer(grpc);
  grpc.experimental.registerResolver(
    SCHEME,
    class extends ServiceResolver {
      constructor(...given: [Grpc.experimental.GrpcUri, Listener, Grpc.ChannelOptions]) {
        super({ grpc, services }, ...given);
      }
    },
  );
  return stopFunction(async () => services.stop());
}

interface World {
  readonly grpc: GrpcLibrary;
  readonly services: CalledServices;
}

type Listener = Grpc.experimental.ResolverListener;

/** Tells one channel the instances of its service. A channel that idles destroys it, and uses it again. */
class ServiceResolver implements Grpc.experimental.Resolver {
  readonly #world: World;
  readonly #target: Grpc.experimental.GrpcUri;
  readonly #listener: Listener;
  readonly #config: Grpc.ServiceConfig;
  /** Defined from the first resolution until `destroy`. */
  #stop: (() => void) | undefined;

  constructor(
    world: World,
    target: Grpc.experimental.GrpcUri,
    listener: Listener,
    options: Grpc.ChannelOptions,
  ) {
    this.#world = world;
    this.#target = target;
    this.#listener = listener;
    this.#config = serviceConfigOf(options);
  }

  /** The name for `:authority`, and for the check of certificates. */
  static getDefaultAuthority(target: Grpc.experimental.GrpcUri): string {
    return target.path;
  }

  updateResolution(): void {
    if (this.#stop === undefined) this.#follow();
  }

  destroy(): void {
    this.#stop?.();
    this.#stop = undefined;
  }

  #follow(): void {
    const { grpc, services } = this.#world;
    const { statusOrFromValue, statusOrFromError, splitHostPort } = grpc.experimental;
    const { host: name = '', port } = splitHostPort(this.#target.path) ?? {};
    const host = parseServiceHost(name) ?? { service: name, tag: undefined, datacenter: undefined };
    const config = statusOrFromValue(this.#config);
    const waiting = (): void => undefined;
    this.#stop = waiting;
    services.get(host).then(
      (service) => {
        if (this.#stop !== waiting) return;
        const route: Route = { service, port, connectTimeoutMs: services.connectTimeoutMs };
        const tell = (): void => {
          // Only the policies of grpc-js read this list, and they know no datacenters.
          const endpoints = service.instances
            .filter(({ datacenter }) => datacenter === service.instances[0]?.datacenter)
            .map((one) => ({ addresses: [{ host: one.address, port: port ?? one.port }] }));
          this.#listener(statusOrFromValue(endpoints), { [ROUTE]: route }, config, '');
        };
        service.on('changed', tell);
        this.#stop = () => service.off('changed', tell);
        tell();
      },
      (error: Error) => {
        if (this.#stop !== waiting) return;
        if (isDiscoveryError(error, 'AGENT_UNREACHABLE')) {
          const timer = setTimeout(() => this.#follow(), RETRY_MS).unref();
          this.#stop = () => clearTimeout(timer);
        }
        const status = { code: grpc.status.UNAVAILABLE, details: error.message };
        this.#listener(statusOrFromError(status), {}, config, '');
      },
    );
  }
}

/**
 * A resolver's configuration replaces that of the channel, so this one repeats it, and adds the
 * policy unless the channel names another. grpc-js has checked the text already.
 */
function serviceConfigOf(options: Grpc.ChannelOptions): Grpc.ServiceConfig {
  const given: Partial<Grpc.ServiceConfig> = JSON.parse(options['grpc.service_config'] || '{}');
  const methodConfig = (given.methodConfig ?? []).map((method) => {
    if (typeof method.timeout !== 'string') return method;
    const total = Number.parseFloat(method.timeout);
    return { ...method, timeout: { seconds: Math.floor(total), nanos: (total % 1) * 1e9 } };
  });
  const loadBalancingConfig = [...(given.loadBalancingConfig ?? []), { [POLICY]: {} }];
  return { ...given, methodConfig, loadBalancingConfig };
}

import { Agent, type Dispatcher, getGlobalDispatcher, setGlobalDispatcher } from 'undici';
import { parseServiceHost, type ServiceHost } from '../core/service-host.js';
import { type DiscoveredService, type DiscoveryOptions, discover } from '../node/discover.js';
import { ServiceRequest } from './service-request.js';

export interface ServiceDispatcherOptions extends Omit<DiscoveryOptions, 'tag' | 'datacenter'> {
  /**
   * Time limit for connecting to an instance before another one is tried, in milliseconds. Default
   * 2 s.
   */
  readonly connectTimeoutMs?: number;
}

/** The maximum number of cached services. Beyond it, the least recently called one is dropped. */
const SERVICE_COUNT_MAX = 1000;

/** The services that were called, each with its list of instances. */
class CalledServices {
  readonly #options: DiscoveryOptions;
  readonly #services = new Map<string, Promise<DiscoveredService>>();

  constructor(options: DiscoveryOptions) {
    this.#options = options;
  }

  get({ service, tag, datacenter }: ServiceHost): Promise<DiscoveredService> {
    const key = JSON.stringify([service, tag, datacenter]);
    const known = this.#services.get(key);
    this.#services.delete(key);
    const found = known ?? discover(service, { ...this.#options, tag, datacenter });
    this.#services.set(key, found);
    // Do not cache a failure: the next call asks the agent again.
    found.catch(() => {
      if (this.#services.get(key) === found) this.#services.delete(key);
    });
    const [oldest] = this.#services.keys();
    if (this.#services.size > SERVICE_COUNT_MAX && oldest !== undefined) this.#forget(oldest);
    return found;
  }

  stop(): void {
    for (const key of [...this.#services.keys()]) this.#forget(key);
  }

  #forget(key: string): void {
    this.#services.get(key)?.then(
      (service) => service.stop(),
      () => undefined,
    );
    this.#services.delete(key);
  }
}

/**
 * Creates a dispatcher for `fetch` and undici. A request to `http://web.service.global/` goes to a
 * healthy instance of `web` in the nearest datacenter that works. A request to
 * `http://web.service.consul/` stays in the agent's own datacenter. Requests to other hosts are
 * sent as usual.
 *
 * @throws DiscoveryError INVALID_CONFIG for a wrong option, at the first request to a service.
 */
export function createServiceDispatcher({
  connectTimeoutMs = 2000,
  ...options
}: ServiceDispatcherOptions = {}): Dispatcher {
  const services = new CalledServices(options);
  const agent = new Agent({ connect: { timeout: connectTimeoutMs } });
  // `close` calls `destroy`, too.
  const destroy = agent.destroy.bind(agent) as (...given: readonly unknown[]) => Promise<void>;
  agent.destroy = ((...given: readonly unknown[]) => {
    services.stop();
    return destroy(...given);
  }) as Agent['destroy'];
  return agent.compose((dispatch) => (request, handler) => {
    const host = parseServiceHost(new URL(request.origin ?? '').hostname);
    if (host === undefined) return dispatch(request, handler);
    const call = new ServiceRequest(dispatch, request, handler);
    services.get(host).then(
      (service) => call.sendTo(service),
      (error: unknown) => call.fail(error),
    );
    return true;
  });
}

/**
 * Lets the global `fetch` of this process find services by name, as {@link createServiceDispatcher}
 * describes.
 *
 * @returns a function that turns this off again.
 */
export function useServiceNames(options: ServiceDispatcherOptions = {}): () => Promise<void> {
  const before = getGlobalDispatcher();
  const dispatcher = createServiceDispatcher(options);
  setGlobalDispatcher(dispatcher);
  return async () => {
    if (getGlobalDispatcher() === dispatcher) setGlobalDispatcher(before);
    await dispatcher.close();
  };
}

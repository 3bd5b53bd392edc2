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

/**
 * A dispatcher for undici and for Node's `fetch`. The types of Node come with their own copy of
 * undici's types, which differs between releases, so this type is both.
 */
export type ServiceDispatcher = Dispatcher &
  (RequestInit extends { dispatcher?: infer OfNode } ? NonNullable<OfNode> : unknown);

/** Where undici keeps the global dispatcher: for its releases up to 7, and from 8 on (Node 26). */
const GLOBAL_KEYS = [1, 2].map((version) => Symbol.for(`undici.globalDispatcher.${version}`));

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
 * `http://web.service.consul/` stays in the agent's own datacenter. Requests to other hosts go,
 * unchanged, to the global dispatcher of this moment.
 *
 * @throws DiscoveryError INVALID_CONFIG for a wrong option, at the first request to a service.
 */
export function createServiceDispatcher(options: ServiceDispatcherOptions = {}): ServiceDispatcher {
  const services = serviceAgent(options);
  const [older, newer] = globalDispatchers();
  const toOthers: Dispatcher.Dispatch = (request, handler) =>
    (handler.onRequestStart ? newer : older).dispatch(request, handler);
  return routing(services, services, toOthers) as ServiceDispatcher;
}

/**
 * Lets the global `fetch` of this process find services by name, as {@link createServiceDispatcher}
 * describes.
 *
 * @returns a function that turns this off again.
 */
export function useServiceNames(options: ServiceDispatcherOptions = {}): () => Promise<void> {
  const services = serviceAgent(options);
  const formers = globalDispatchers();
  const globals = globalThis as Record<symbol, unknown>;
  // Let undici define the global properties, which may not both exist yet.
  setGlobalDispatcher(formers[0]);
  const restorers = GLOBAL_KEYS.map((key, at) => {
    const former = formers[at] ?? formers[0];
    const own = routing(former, services, former.dispatch.bind(former));
    globals[key] = own;
    return (): void => {
      if (globals[key] === own) globals[key] = former;
    };
  });
  return async () => {
    for (const restore of restorers) restore();
    await services.close();
  };
}

/** The global dispatchers, in the order of {@link GLOBAL_KEYS}. */
function globalDispatchers(): readonly [Dispatcher, Dispatcher] {
  const globals = globalThis as Record<symbol, Dispatcher | undefined>;
  const [older = getGlobalDispatcher(), newer = older] = GLOBAL_KEYS.map((key) => globals[key]);
  return [older, newer];
}

/** A dispatcher that is `base` in all respects, except for where it sends requests. */
function routing(
  base: Dispatcher,
  services: Dispatcher,
  toOthers: Dispatcher.Dispatch,
): Dispatcher {
  const dispatch: Dispatcher.Dispatch = (request, handler) =>
    hostOf(request) === undefined
      ? toOthers(request, handler)
      : services.dispatch(request, withSeparateLines(handler));
  return new Proxy(base, {
    get: (target, key) => (key === 'dispatch' ? dispatch : Reflect.get(target, key)),
  });
}

function hostOf({ origin = '' }: Dispatcher.DispatchOptions): ServiceHost | undefined {
  return URL.canParse(String(origin)) ? parseServiceHost(new URL(origin).hostname) : undefined;
}

/** The dispatcher for the host names of services. It has its own connections and time limit. */
function serviceAgent({
  connectTimeoutMs = 2000,
  ...options
}: ServiceDispatcherOptions): Dispatcher {
  const services = new CalledServices(options);
  const agent = new Agent({ connect: { timeout: connectTimeoutMs } });
  // `close` calls `destroy`, too.
  const destroy = agent.destroy.bind(agent) as (...given: readonly unknown[]) => Promise<void>;
  agent.destroy = ((...given: readonly unknown[]) => {
    services.stop();
    return destroy(...given);
  }) as Agent['destroy'];
  return agent.compose((dispatch) => (request, handler) => {
    const host = hostOf(request);
    if (host === undefined) return dispatch(request, handler);
    const call = new ServiceRequest(dispatch, request, handler);
    services.get(host).then(
      (service) => call.sendTo(service),
      (error: unknown) => call.fail(error),
    );
    return true;
  });
}

type RawHeaders = readonly (Buffer | readonly Buffer[])[];

/**
 * Gives a handler of undici's older interface one entry for each line of a repeated header. Behind an
 * interceptor undici gives it a list instead, which `fetch` of Node 20 and 22 joins with commas. That
 * breaks `Set-Cookie`.
 */
function withSeparateLines(handler: Dispatcher.DispatchHandler): Dispatcher.DispatchHandler {
  if (handler.onRequestStart !== undefined) return handler;
  return new Proxy(handler, {
    get(target, key) {
      const member: unknown = Reflect.get(target, key);
      if (typeof member !== 'function') return member;
      if (key !== 'onHeaders') return member.bind(target);
      return (status: number, raw: RawHeaders, ...rest: readonly unknown[]) =>
        member.call(target, status, separate(raw), ...rest);
    },
  });
}

function separate(raw: RawHeaders): RawHeaders {
  return raw.flatMap((values, at) =>
    at % 2 === 0 ? [] : [values].flat().flatMap((value) => [raw[at - 1] ?? [], value]),
  );
}

import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { lookUpHost } from '@konsul/runtime/internal';
import type { Dispatcher } from 'undici';
import { parseServiceHost, type ServiceHost } from '../core/service-host.js';
import { DiscoveryError } from '../errors.js';
import { CalledServices, type ServiceCallOptions } from '../node/called-services.js';
import { loadUndici } from './load-undici.cjs';
import { ServiceRequest } from './service-request.js';

type Undici = Pick<typeof import('undici'), 'Agent' | 'Dispatcher1Wrapper' | 'getGlobalDispatcher'>;

/** The options of {@link createServiceDispatcher} and {@link useServiceNames}. */
export interface ServiceDispatcherOptions extends ServiceCallOptions {}

/**
 * A dispatcher for undici and for Node's `fetch`. The types of Node come with their own copy of
 * undici's types, which differs between releases, so this type is both.
 */
export type ServiceDispatcher = Dispatcher &
  AsyncDisposable &
  (RequestInit extends { dispatcher?: infer OfNode } ? NonNullable<OfNode> : unknown);

/** Where undici keeps the global dispatcher: for its releases up to 7, which libraries bring, and from 8 on. */
const GLOBAL_KEYS = [1, 2].map((version) => Symbol.for(`undici.globalDispatcher.${version}`));

const REQUEST_CHANNEL = 'undici:request:create';

/** Undefined on Bun and Deno, whose `fetch` ignores dispatchers, and in a bundle that lacks `require`. */
export function findUndici(): Undici | undefined {
  try {
    return process.versions['bun'] || process.versions['deno'] ? undefined : loadUndici();
  } catch {
    return undefined;
  }
}

/**
 * Creates a dispatcher for `fetch` and undici. A request to `http://web.service.global.consul/` goes to a
 * healthy instance of `web` in the nearest datacenter that works. A request to
 * `http://web.service.consul/` stays in the agent's own datacenter. Requests to other hosts go,
 * unchanged, to the global dispatcher of this moment.
 *
 * @throws DiscoveryError INVALID_CONFIG for a wrong option, at the first request to a service.
 * UNSUPPORTED on Bun and Deno, whose `fetch` ignores dispatchers, and where undici cannot be loaded.
 */
export function createServiceDispatcher(options: ServiceDispatcherOptions = {}): ServiceDispatcher {
  const undici = findUndici();
  if (undici === undefined) {
    const text = 'dispatchers do not work on Bun, on Deno or in a bundle without require';
    throw new DiscoveryError('UNSUPPORTED', `${text}; use createServiceFetch`);
  }
  const services = serviceAgent(undici, options);
  const [older, newer] = globalDispatchers(undici);
  const toOthers: Dispatcher.Dispatch = (request, handler) =>
    (handler.onRequestStart ? newer : older).dispatch(request, handler);
  return routing(services, toServices(undici, services), toOthers) as ServiceDispatcher;
}

/**
 * Routes the requests of the global dispatcher.
 *
 * @returns a function that turns this off again.
 */
export function hookDispatcher(
  undici: Undici,
  options: ServiceDispatcherOptions,
): () => Promise<void> {
  const services = serviceAgent(undici, options);
  const formers = globalDispatchers(undici);
  const globals = globalThis as Record<symbol, unknown>;
  const restorers = GLOBAL_KEYS.map((key, at) => {
    const former = formers[at] ?? formers[0];
    const own = routing(former, toServices(undici, services), former.dispatch.bind(former));
    globals[key] = own;
    return (): void => {
      if (globals[key] === own) globals[key] = former;
    };
  });
  const stopWarning = warnOfUnroutedName();
  return async () => {
    stopWarning();
    for (const restore of restorers) restore();
    await services.close();
  };
}

/**
 * Warns once if a service's name reaches a connection of undici. Nothing else tells that another
 * dispatcher has taken the place of ours.
 */
function warnOfUnroutedName(): () => void {
  const onRequest = (message: unknown): void => {
    const { request } = message as { request: Dispatcher.DispatchOptions };
    if (!String(request.origin).includes('.service.') || hostOf(request) === undefined) return;
    stop();
    process.emitWarning(
      `A request to ${request.origin} has bypassed useServiceNames. It has a dispatcher of its own, ` +
        'or setGlobalDispatcher was called later: call that first.',
      { code: 'KONSUL_UNROUTED_NAME' },
    );
  };
  const stop = (): void => void unsubscribe(REQUEST_CHANNEL, onRequest);
  subscribe(REQUEST_CHANNEL, onRequest);
  return stop;
}

/** The global dispatchers, in the order of {@link GLOBAL_KEYS}. */
function globalDispatchers(undici: Undici): readonly [Dispatcher, Dispatcher] {
  const globals = globalThis as Record<symbol, Dispatcher | undefined>;
  const [older = undici.getGlobalDispatcher(), newer = older] = GLOBAL_KEYS.map(
    (key) => globals[key],
  );
  return [older, newer];
}

/** Also takes the handlers of undici up to 7, which undici 8 would never call. */
function toServices({ Dispatcher1Wrapper }: Undici, services: Dispatcher): Dispatcher.Dispatch {
  const older = new Dispatcher1Wrapper(services);
  return (request, handler) =>
    (handler.onRequestStart ? services : older).dispatch(request, handler);
}

/** A dispatcher that is `base` in all respects, except for where it sends requests. */
function routing(
  base: Dispatcher,
  toService: Dispatcher.Dispatch,
  toOthers: Dispatcher.Dispatch,
): Dispatcher {
  const dispatch: Dispatcher.Dispatch = (given, handler) => {
    // undici 7 passes the option `dispatcher` on, and undici 8 refuses it here.
    const { dispatcher: _, ...request } = given as typeof given & { dispatcher?: unknown };
    return (hostOf(request) === undefined ? toOthers : toService)(request, handler);
  };
  return new Proxy(base, {
    get: (target, key) => (key === 'dispatch' ? dispatch : Reflect.get(target, key)),
  });
}

function hostOf({ origin = '' }: Dispatcher.DispatchOptions): ServiceHost | undefined {
  return URL.canParse(String(origin)) ? parseServiceHost(new URL(origin).hostname) : undefined;
}

/** The dispatcher for the host names of services. It has its own connections and time limit. */
function serviceAgent({ Agent }: Undici, options: ServiceDispatcherOptions): Dispatcher {
  const services = new CalledServices(options);
  const agent = new Agent({ connect: { timeout: services.connectTimeoutMs, lookup: lookUpHost } });
  Object.assign(agent, { [Symbol.asyncDispose]: () => agent.close() });
  // `close` calls `destroy`, too.
  const destroy = agent.destroy.bind(agent) as (...given: readonly unknown[]) => Promise<void>;
  agent.destroy = ((...given: readonly unknown[]) => {
    services.stop();
    return destroy(...given);
  }) as Dispatcher['destroy'];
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

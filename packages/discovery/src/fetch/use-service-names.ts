import { EventEmitter } from 'node:events';
import { DiscoveryError } from '../errors.js';
import { type StopFunction, stopFunction } from '../node/stop-function.js';
import { findUndici, hookDispatcher, type ServiceDispatcherOptions } from './service-dispatcher.js';
import { serviceFetch } from './service-fetch.js';

/**
 * Lets the global `fetch` of this process find services by name, such as
 * `http://web.service.global.consul/`. On Node it sets the global dispatcher. Where `fetch` reads no
 * such dispatcher (Bun, Deno, Jest) or undici cannot be loaded (a bundle in ESM format), it replaces
 * `globalThis.fetch` with that of {@link createServiceFetch}.
 *
 * @returns a function that turns this off again.
 * @throws DiscoveryError UNSUPPORTED if the global `fetch` is missing or cannot be replaced.
 */
export function useServiceNames(options: ServiceDispatcherOptions = {}): StopFunction {
  const undici = findUndici();
  // Jest runs tests with globals of their own, which Node's `fetch` does not see.
  const hasOwnGlobals = !(EventEmitter instanceof Function);
  const stops = [
    ...(undici === undefined || hasOwnGlobals ? [replaceFetch(options)] : []),
    ...(undici === undefined ? [] : [hookDispatcher(undici, options)]),
  ];
  return stopFunction(async () => void (await Promise.all(stops.map((stop) => stop()))));
}

function replaceFetch(options: ServiceDispatcherOptions): () => Promise<void> {
  const former = globalThis.fetch;
  if (typeof former !== 'function') {
    throw new DiscoveryError('UNSUPPORTED', 'there is no global fetch; use @konsul/discovery/http');
  }
  const services = serviceFetch(options, former);
  let current: (...given: Parameters<typeof fetch>) => Promise<Response> = services;
  // The proxy keeps the members of the runtime's function, such as Bun's `fetch.preconnect`.
  const own = new Proxy(former, { apply: (_, __, [input, init]) => current(input, init) });
  if (!Reflect.set(globalThis, 'fetch', own)) {
    const text = 'the global fetch cannot be replaced; use createServiceFetch';
    throw new DiscoveryError('UNSUPPORTED', text);
  }
  return async () => {
    // Others may have wrapped this function meanwhile.
    current = former;
    if (globalThis.fetch === own) globalThis.fetch = former;
    await services.close();
  };
}

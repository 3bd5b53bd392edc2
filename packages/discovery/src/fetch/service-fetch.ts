import { parseServiceHost, type ServiceHost } from '../core/service-host.js';
import { agentsFor, type ServiceAgentOptions } from '../http/service-agents.js';
import { CalledServices } from '../node/called-services.js';
import { ServiceCall } from '../node/service-call.js';
import { exchange, type Outgoing } from './http-exchange.js';

/** A `fetch` that finds services by name. */
export interface ServiceFetch extends AsyncDisposable {
  (input: string | URL | Request, init?: RequestInit): Promise<Response>;
  /** Stops following the services, and destroys the connections to their instances. */
  close(): Promise<void>;
}

const REDIRECT_STATUS = new Set([301, 302, 303, 307, 308]);
const REDIRECT_COUNT_MAX = 20;
const CREDENTIAL_HEADERS = ['authorization', 'proxy-authorization', 'cookie', 'host'];
const BODY_HEADERS = ['encoding', 'language', 'length', 'location', 'type'].map(
  (name) => `content-${name}`,
);

/**
 * Creates a `fetch` that sends a request for `http://web.service.global.consul/` to a healthy
 * instance of `web`. It changes nothing global, and works on Node, Bun and Deno, under Jest and in
 * bundles. Requests to other hosts go, unchanged, to the global `fetch`.
 *
 * @example
 * ```ts
 * await using fetch = createServiceFetch();
 * const response = await fetch('http://web.service.global.consul/hello');
 * ```
 * @throws DiscoveryError INVALID_CONFIG for a wrong option, at the latest at the first request to a
 * service.
 */
export function createServiceFetch(options: ServiceAgentOptions = {}): ServiceFetch {
  return serviceFetch(options, (input, init) => fetch(input, init));
}

/** @param fetchOthers gets the requests to hosts that are no services. */
export function serviceFetch(
  { connection, ...options }: ServiceAgentOptions,
  fetchOthers: (input: string | URL | Request, init?: RequestInit) => Promise<Response>,
): ServiceFetch {
  const services = new CalledServices(options);
  const agents = agentsFor(services, connection);

  const send = async (outgoing: Outgoing): Promise<Response> => {
    const { url, signal, ...rest } = outgoing;
    const host = serviceOf(url);
    if (host === undefined) return await fetchOthers(url, { signal, redirect: 'manual', ...rest });
    try {
      const service = await unlessAborted(services.get(host), signal);
      const agent = url.protocol === 'https:' ? agents.https : agents.http;
      return await exchange(outgoing, agent, new ServiceCall(service));
    } catch (cause) {
      throw signal.aborted ? signal.reason : failure(cause);
    }
  };

  const own = async (input: string | URL | Request, init?: RequestInit): Promise<Response> => {
    const target = typeof input === 'object' && 'url' in input ? input.url : String(input);
    if (!URL.canParse(target) || serviceOf(new URL(target)) === undefined) {
      return await fetchOthers(input, init);
    }
    const request = new Request(input, init);
    if (request.integrity) throw failure(new Error('integrity is not checked for services'));
    const response = await follow(await outgoingOf(request, init), request.redirect, send);
    REQUESTS.set(response.body ?? response, [input, request]);
    return response;
  };
  return Object.assign(own, { close: agents.close, [Symbol.asyncDispose]: agents.close });
}

/** Keeps a request while its answer is read: on Node, a collected request no longer passes on aborts. */
const REQUESTS = new WeakMap<object, unknown>();

function serviceOf({ protocol, hostname }: URL): ServiceHost | undefined {
  return protocol === 'http:' || protocol === 'https:' ? parseServiceHost(hostname) : undefined;
}

/** Reads a body that was not given as a stream, so that it has a length and can follow a redirect. */
async function outgoingOf(request: Request, init: RequestInit | undefined): Promise<Outgoing> {
  const { url, method, signal } = request;
  // Bun knows the type of a form only until the body is read.
  const headers = new Headers(request.headers);
  const isStream = Symbol.asyncIterator in Object(init?.body);
  const body =
    isStream || request.body === null
      ? request.body
      : new Uint8Array(await unlessAborted(request.arrayBuffer(), signal));
  if (body instanceof Uint8Array) headers.delete('content-length');
  return { url: new URL(url), method, headers, body, signal };
}

/** Follows redirects by the rules of the Fetch Standard. */
async function follow(
  first: Outgoing,
  mode: Request['redirect'],
  send: (outgoing: Outgoing) => Promise<Response>,
): Promise<Response> {
  let outgoing = first;
  for (let count = 0; count <= REDIRECT_COUNT_MAX; count += 1) {
    const response = await send(outgoing);
    const location = response.headers.get('location');
    if (mode === 'manual' || location === null || !REDIRECT_STATUS.has(response.status)) {
      return withOrigin(response, outgoing.url.href.replace(/#.*/, ''), count > 0);
    }
    await response.body?.cancel().catch(() => undefined);
    if (mode === 'error') throw failure(new Error('unexpected redirect'));
    outgoing = redirected(outgoing, response.status, location);
  }
  throw failure(new Error(`more than ${REDIRECT_COUNT_MAX} redirects`));
}

function redirected(former: Outgoing, status: number, location: string): Outgoing {
  const url = URL.canParse(location, former.url.href) ? new URL(location, former.url) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol) || url.username || url.password) {
    throw failure(new Error('a redirect leads to no plain HTTP URL'));
  }
  const headers = new Headers(former.headers);
  if (url.origin !== former.url.origin) for (const name of CREDENTIAL_HEADERS) headers.delete(name);
  const becomesGet =
    status === 303 ? former.method !== 'HEAD' : status < 303 && former.method === 'POST';
  if (becomesGet) {
    for (const name of BODY_HEADERS) headers.delete(name);
    return { url, method: 'GET', headers, body: null, signal: former.signal };
  }
  if (former.body !== null && !(former.body instanceof Uint8Array)) {
    throw failure(new Error('a body that is a stream cannot follow a redirect'));
  }
  return { ...former, url, headers };
}

/** Sets the fields that the constructor of `Response` does not take. */
function withOrigin(response: Response, url: string, redirected: boolean): Response {
  const clone = response.clone.bind(response);
  return Object.defineProperties(response, {
    url: { value: url, configurable: true },
    redirected: { value: redirected, configurable: true },
    clone: { value: () => withOrigin(clone(), url, redirected), configurable: true },
  });
}

function unlessAborted<Value>(work: Promise<Value>, signal: AbortSignal): Promise<Value> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(signal.reason);
    if (signal.aborted) onAbort();
    signal.addEventListener('abort', onAbort);
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
  });
}

/** The error of Node's `fetch`. */
function failure(cause: unknown): TypeError {
  return new TypeError('fetch failed', { cause });
}

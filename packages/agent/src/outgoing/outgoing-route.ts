import { type ClientRequest, type RequestOptions, request as requestHttp } from 'node:http';
import { isIP, type Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { urlToHttpOptions } from 'node:url';
import type { ProxyEnvironment } from './proxy-rule.js';

/** The time that a proxy has to connect to a host. */
const TUNNEL_TIMEOUT_MS = 30_000;

/** Settings that decide how to connect to a URL's host: directly or through a proxy. */
export interface OutgoingRouteOptions {
  readonly env: ProxyEnvironment;
  /** TLS options for the connection to the host. */
  readonly tls: ConnectionOptions;
  /** TLS options for the connection to a proxy with an `https` address. */
  readonly proxyTls: () => ConnectionOptions | Promise<ConnectionOptions>;
  /** Cancels the connection to the proxy. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Options for Node's HTTP request, besides the URL. With `socketPath`, the request goes to a Unix
 * socket.
 */
export type OutgoingCallOptions = Pick<
  RequestOptions,
  'method' | 'headers' | 'path' | 'signal' | 'socketPath'
>;

/** How to reach a URL, for one request over a connection of its own. */
export interface OutgoingRoute {
  /**
   * Host and port of the proxy that the request is sent to; undefined: the request goes to the host
   * itself, directly or through a proxy's tunnel.
   */
  readonly proxy: string | undefined;
  begin(options: OutgoingCallOptions): ClientRequest;
}

/**
 * Finds out how to reach a URL: directly, or through the proxy that the environment variables name.
 *
 * If the proxy does not reach the host, rejects with an Error that names the proxy.
 *
 * The TLS library is loaded by the first request that needs it, so that commands which only call an
 * agent on this machine start sooner.
 */
export async function findOutgoingRoute(
  url: URL,
  options: OutgoingRouteOptions,
): Promise<OutgoingRoute> {
  const target = urlToHttpOptions(url) as RequestOptions;
  const { env } = options;
  // Load the proxy rules only if a proxy is configured, because they import a library.
  const hasProxy =
    env['HTTP_PROXY'] || env['http_proxy'] || env['HTTPS_PROXY'] || env['https_proxy'];
  const proxy = hasProxy ? (await import('./proxy-rule.js')).proxyFor(url, env) : undefined;
  const isProtected = url.protocol === 'https:';
  if (proxy === undefined) {
    const send = isProtected ? (await import('node:https')).request : requestHttp;
    const lookup = await lookupFor(target.hostname);
    const tls = isProtected ? options.tls : {};
    return {
      proxy: undefined,
      begin: (call) => send({ ...target, ...tls, agent: false, ...lookup, ...call }),
    };
  }
  const send = await senderTo(proxy, options);
  if (!isProtected) {
    const { host } = url;
    return {
      proxy: proxy.host,
      begin: ({ path = target.path, headers, ...call }) =>
        send({
          ...call,
          auth: target.auth,
          path: `http://${host}${path}`,
          headers: { host, ...credentialsOf(proxy), ...headers },
        }),
    };
  }
  const { request } = await import('node:https');
  const { connect } = await import('node:tls');
  const socket = await openTunnel(url, { proxy, send, signal: options.signal });
  const host = String(target.hostname);
  // Send no server name for an IP address. The certificate must contain the address then.
  const { servername = isIP(host) === 0 ? host : '' } = options.tls;
  return {
    proxy: undefined,
    begin: (call) =>
      request({
        ...target,
        defaultPort: 443,
        ...call,
        createConnection: () => connect({ ...options.tls, host, servername, socket }),
      }),
  };
}

async function lookupFor(
  host: RequestOptions['hostname'],
): Promise<Pick<RequestOptions, 'lookup'>> {
  return isIP(host ?? '') === 0 ? { lookup: (await import('./host-lookup.js')).lookUpHost } : {};
}

type Send = (call: RequestOptions) => ClientRequest;

async function senderTo(proxy: URL, { proxyTls }: OutgoingRouteOptions): Promise<Send> {
  const { hostname, port } = urlToHttpOptions(proxy) as RequestOptions;
  const address = { hostname, port, agent: false as const, ...(await lookupFor(hostname)) };
  if (proxy.protocol === 'http:') return (call) => requestHttp({ ...address, ...call });
  const { request } = await import('node:https');
  const tls = await proxyTls();
  return (call) => request({ ...tls, ...address, ...call });
}

interface Tunnelling {
  readonly proxy: URL;
  readonly send: Send;
  readonly signal: AbortSignal | undefined;
}

/** Asks a proxy to connect to the host of a URL. */
function openTunnel({ hostname, port }: URL, { proxy, send, signal }: Tunnelling): Promise<Socket> {
  const host = `${hostname}:${port || '443'}`;
  return new Promise((resolve, reject) => {
    const fail = (reason: string, cause?: Error): void =>
      reject(new Error(`proxy ${proxy.host}: ${reason}`, { cause }));
    const asking = send({
      method: 'CONNECT',
      path: host,
      headers: { host, ...credentialsOf(proxy) },
      timeout: TUNNEL_TIMEOUT_MS,
      signal,
    });
    asking.once('connect', ({ statusCode = 0, statusMessage }, socket) => {
      if (statusCode >= 200 && statusCode < 300) {
        socket.setTimeout(0);
        // Ignore socket errors here; the request reports them later. Without a listener, an error
        // before the request begins would crash the process.
        socket.on('error', () => undefined);
        resolve(socket);
        return;
      }
      socket.destroy();
      fail(`answered ${statusCode} ${statusMessage} when asked for ${host}`);
    });
    asking.once('timeout', () =>
      asking.destroy(new Error(`no answer within ${TUNNEL_TIMEOUT_MS} ms`)),
    );
    asking.on('error', (error) => fail(error.message, error));
    asking.end();
  });
}

function credentialsOf({ username, password }: URL): Readonly<Record<string, string>> {
  if (username === '' && password === '') return {};
  const text = `${decodeURIComponent(username)}:${decodeURIComponent(password)}`;
  return { 'proxy-authorization': `Basic ${Buffer.from(text).toString('base64')}` };
}

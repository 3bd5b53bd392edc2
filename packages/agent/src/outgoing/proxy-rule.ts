import { isIP } from 'node:net';
import ipaddr from 'ipaddr.js';

/** The environment variables that name proxies. */
export type ProxyEnvironment = Readonly<Record<string, string | undefined>>;

const PORTS: Readonly<Record<string, string>> = { 'http:': '80', 'https:': '443' };

/**
 * Returns the proxy for a request to this URL, or undefined for a direct connection.
 *
 * Source: package http/httpproxy of Go, so that the variables mean the same to all programs of a
 * machine. `HTTP_PROXY` is for `http://`, `HTTPS_PROXY` for `https://`. `NO_PROXY` lists
 * exceptions: names (with their subdomains), addresses and networks, each with an optional port;
 * `*` stands for all. Requests to this machine itself never use a proxy.
 *
 * @throws Error if the proxy is not an `http` or `https` URL.
 */
export function proxyFor(
  { protocol, hostname, port }: URL,
  env: ProxyEnvironment,
): URL | undefined {
  const name = protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const proxy = variable(env, name);
  if (proxy === '') return undefined;
  const host = hostname.replace(/^\[|\]$/g, '').toLowerCase();
  const isExcepted = isThisMachine(host) || isListed(host, port || PORTS[protocol], env);
  return isExcepted ? undefined : readProxy(proxy, name);
}

function variable(env: ProxyEnvironment, name: string): string {
  return (env[name] || env[name.toLowerCase()] || '').trim();
}

function isThisMachine(host: string): boolean {
  return host === 'localhost' || (isIP(host) !== 0 && ipaddr.process(host).range() === 'loopback');
}

function isListed(host: string, port: string | undefined, env: ProxyEnvironment): boolean {
  const entries = variable(env, 'NO_PROXY')
    .toLowerCase()
    .split(/[\s,]+/);
  return entries.some((entry) => {
    if (entry === '') return false;
    if (entry === '*') return true;
    if (entry.includes('/')) return isInNetwork(host, entry);
    const [, bracketed, plain = entry, wantedPort] =
      /^(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(entry) ?? [];
    const isRightPort = wantedPort === undefined || wantedPort === port;
    return isRightPort && isNamed(host, bracketed ?? plain);
  });
}

/**
 * Whether an entry of `NO_PROXY` matches the host. `a.example` matches itself and all names below
 * it, `.a.example` and `*.a.example` only the names below it.
 */
function isNamed(host: string, entry: string): boolean {
  if (isIP(entry) !== 0) return isIP(host) !== 0 && isSameAddress(host, entry);
  const name = entry.replace(/^\*(?=\.)/, '');
  return name.startsWith('.') ? host.endsWith(name) : host === name || host.endsWith(`.${name}`);
}

function isSameAddress(left: string, right: string): boolean {
  return ipaddr.process(left).toString() === ipaddr.process(right).toString();
}

function isInNetwork(host: string, network: string): boolean {
  if (isIP(host) === 0 || !ipaddr.isValidCIDR(network)) return false;
  const address = ipaddr.process(host);
  const [base, bits] = ipaddr.parseCIDR(network);
  return address.kind() === base.kind() && address.match([base, bits] as never);
}

function readProxy(text: string, name: string): URL {
  const full = /^[a-z][a-z0-9+.-]*:\/\//i.test(text) ? text : `http://${text}`;
  const proxy = URL.canParse(full) ? new URL(full) : undefined;
  if (proxy !== undefined && Object.hasOwn(PORTS, proxy.protocol)) return proxy;
  // Do not show the value: it may contain a password.
  throw new Error(`${name} must be the URL of a proxy that speaks HTTP, such as http://proxy:3128`);
}

import { isIP } from 'node:net';
import type { Endpoint } from '../core/endpoint.js';
import { group, integer, text } from '../option-rules.js';
import type { ListenOptions } from '../transport.js';

/**
 * Checks the address to listen on, before a socket is created for it.
 *
 * @throws TypeError that names the option, its value and its bound.
 */
export function requirePlace(options: Endpoint): void {
  const problem =
    group(options, 'options') ??
    text(options.host, 'host') ??
    integer(0, 65_535)(options.port, 'port');
  if (problem !== undefined) throw new TypeError(problem);
}

/**
 * The option `exclusive` of Node's sockets. Without it, all workers of `node:cluster` that ask for
 * port 0 get the same port.
 */
export function isExclusivePort(port: number, options: ListenOptions | undefined): boolean {
  return port === 0 || options?.isExclusive === true;
}

/**
 * The address at which peers can reach a listener. Returns `given` if it is an IP address. For a
 * host name, returns the IP address that the listener has bound, because peers may not know the
 * name.
 */
export function boundHost(given: string, bound: { readonly address: string } | undefined): string {
  return isIP(given) === 0 ? (bound?.address ?? given) : given;
}

/**
 * The source address for an outgoing connection. It is the listener's address if that is a specific
 * IP address of the same family (IPv4 or IPv6) as the peer's, and undefined otherwise.
 */
export function sourceAddress(
  localHost: string | undefined,
  remoteHost: string,
): string | undefined {
  if (localHost === undefined || localHost === '0.0.0.0' || localHost === '::') return undefined;
  return isIP(localHost) !== 0 && isIP(localHost) === isIP(remoteHost) ? localHost : undefined;
}

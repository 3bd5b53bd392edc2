// Messages of Envoy's API v3, in the JSON form of Protocol Buffers.
import { isIP } from 'node:net';
import { type LocalPlace, type Place, parsePlace } from '@konsul/mesh/core/internal';
import { refuse } from '../proxy-flags.js';

/** A message in a field of the type `Any`. */
export function typed(name: string, fields: object): object {
  return { '@type': `type.googleapis.com/envoy.${name}`, ...fields };
}

export function addressOf(place: LocalPlace): object {
  if ('path' in place) return { pipe: { path: place.path } };
  return { socket_address: { address: literalOf(place.host), port_value: place.port } };
}

/** A cluster with one endpoint. Envoy looks a host name up by itself, and follows its changes. */
export function clusterOf(name: string, place: LocalPlace): object {
  const isName = 'host' in place && isIP(literalOf(place.host)) === 0;
  const endpoints = [{ lb_endpoints: [{ endpoint: { address: addressOf(place) } }] }];
  return {
    name,
    ...(isName ? { type: 'LOGICAL_DNS', dns_lookup_family: 'V4_PREFERRED' } : { type: 'STATIC' }),
    connect_timeout: '5s',
    load_assignment: { cluster_name: name, endpoints },
  };
}

export function tlsSocket(side: 'Upstream' | 'Downstream', context: object): object {
  const name = `extensions.transport_sockets.tls.v3.${side}TlsContext`;
  return { name: 'envoy.transport_sockets.tls', typed_config: typed(name, context) };
}

/** Reads an address at which Envoy accepts no host name. @throws AgentError `INVALID_USAGE` */
export function ipPlaceOf(setting: string, text: string, defaultHost: string): Place {
  const place = parsePlace(text, defaultHost);
  const host = literalOf(place?.host ?? '');
  if (place !== undefined && isIP(host) !== 0) return { host, port: place.port };
  return refuse(`${setting} must be an IP address with a port, got "${text}"`);
}

/** Envoy may resolve `localhost` to `::1`, where an agent does not listen by default. */
function literalOf(host: string): string {
  return host.toLowerCase() === 'localhost' ? '127.0.0.1' : host;
}

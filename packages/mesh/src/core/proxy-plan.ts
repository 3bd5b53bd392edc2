import type { GatewayMode } from './gateway-mode.js';

/** A host and a port. */
export interface Place {
  readonly host: string;
  readonly port: number;
}

/** An address on this machine: a port, or a Unix socket with the permissions of its file. */
export type LocalPlace = Place | { readonly path: string; readonly mode?: number };

/** A service to connect to. */
export interface Wanted {
  readonly service: string;
  /** True if `service` is the name of a prepared query, which finds the instances. */
  readonly isQuery?: boolean;
  readonly subset: string;
  /** The datacenters to try, in this order; empty: the local one. */
  readonly datacenters: readonly string[];
  readonly gatewayMode: GatewayMode;
  /** Time for a TCP connection to one instance. Default: `ConnectTimeout` of the `service-resolver`, else 3 s. */
  readonly connectTimeoutMs?: number;
}

/** A service that the proxy offers to programs of this machine. */
export interface Upstream extends Wanted {
  readonly listen: LocalPlace;
}

/**
 * The inbound side of a proxy: where other proxies connect, and where the service itself listens.
 */
export interface Inbound {
  readonly listen: Place;
  readonly local: LocalPlace;
}

/** The configuration of a proxy: where it listens and where it connects to. */
export interface ProxyPlan {
  /** The service that the proxy belongs to. */
  readonly service: string;
  /** Undefined: nobody can connect. */
  readonly inbound: Inbound | undefined;
  /**
   * The registered port of a proxy without `inbound`. The proxy accepts connections there and closes
   * them, so that its health check shows whether it runs.
   */
  readonly healthPort?: Place;
  readonly upstreams: readonly Upstream[];
  /** Settings of the registration that have no effect in this proxy; it logs them. */
  readonly ignored?: readonly string[];
  /** Those of `ignored` on which Envoy acts. */
  readonly envoyOnly?: readonly string[];
}

/** An address as people write it: `10.0.0.1:80`, `[::1]:80` or the path of a socket. */
export function placeText(place: LocalPlace): string {
  if ('path' in place) return place.path;
  return `${place.host.includes(':') ? `[${place.host}]` : place.host}:${place.port}`;
}

/** Reads `HOST:PORT`, `:PORT` or `PORT`; undefined for any other text. */
export function parsePlace(text: string, defaultHost: string): Place | undefined {
  const [, host = '', port = ''] = /^(?:\[?([^\]]*)\]?:)?(\d{1,5})$/.exec(text.trim()) ?? [];
  if (port === '' || Number(port) > 65_535) return undefined;
  return { host: host || defaultHost, port: Number(port) };
}

/**
 * The fields with which a listener registers itself: its port, its address unless it listens on all of them, and a
 * TCP check. The check starts as passing, since the port is open already.
 */
export function listenerFields({ host, port }: Place): Readonly<Record<string, unknown>> & {
  readonly Check: object;
} {
  const isAnywhere = host === '::' || host === '0.0.0.0';
  const checked = placeText({ host: isAnywhere ? '127.0.0.1' : host, port });
  const Check = { TCP: checked, Interval: '10s', Status: 'passing' };
  return { Port: port, ...(isAnywhere ? {} : { Address: host }), Check };
}

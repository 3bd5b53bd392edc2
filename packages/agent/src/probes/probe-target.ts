import { type Endpoint, parseEndpoint } from '@konsul/runtime/internal';
import type { CheckRegistration } from '../config/definitions.js';
import { shownInvalidUrl } from '../config/shown-url.js';

/** The address of a gRPC server, and the service to ask about; empty: the whole server. */
export interface GrpcAddress {
  readonly endpoint: Endpoint;
  readonly service: string;
}

/** The host of an address that names none, as in Go. */
const THIS_MACHINE = '127.0.0.1';
/** Common ports that Go takes by name. Source: IANA's registry of service names. */
const NAMED_PORTS: ReadonlyMap<string, number> = new Map(
  Object.entries({
    ...{ ftp: 21, ssh: 22, telnet: 23, smtp: 25, domain: 53, http: 80, ntp: 123, imap: 143 },
    ...{ ldap: 389, https: 443, imaps: 993, mysql: 3306, postgresql: 5432, redis: 6379 },
  }),
);

/** Reads `host:port` or `:port`. @returns undefined for any other text. */
export function parseProbeAddress(text: string): Endpoint | undefined {
  const plain = text
    .replace(/^\[([^:]*)\]/, '$1')
    .replace(/^(?=:\w+$)/, THIS_MACHINE)
    .replace(/(?<=:)[a-z]+$/, (name) => String(NAMED_PORTS.get(name) ?? name));
  const endpoint = parseEndpoint(plain, 0);
  return endpoint === undefined || endpoint.port === 0 ? undefined : endpoint;
}

/** Reads `host:port` or `host:port/service`. @returns undefined for any other text. */
export function parseGrpcAddress(text: string): GrpcAddress | undefined {
  const slash = text.indexOf('/');
  const endpoint = parseProbeAddress(slash < 0 ? text : text.slice(0, slash));
  if (endpoint === undefined) return undefined;
  return { endpoint, service: slash < 0 ? '' : text.slice(slash + 1) };
}

/** Reads an `http` or `https` URL, which may lack its host. @returns undefined for any other text. */
export function parseProbeUrl(text: string): URL | undefined {
  try {
    const url = new URL(
      text.replace(/^\w+:\/\/(?:[^/?#]*@)?(?=:\d+(?:[/?#]|$))/, `$&${THIS_MACHINE}`),
    );
    return url.protocol === 'http:' || url.protocol === 'https:' ? url : undefined;
  } catch {
    return undefined;
  }
}

/** The host and port of an `http` or `https` URL. */
export function endpointOfUrl({ hostname, port, protocol }: URL): Endpoint {
  const defaultPort = protocol === 'https:' ? 443 : 80;
  return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || defaultPort) };
}

/** Validates the address that a check tests. Returns the problem, or undefined if there is none. */
export function targetProblem(check: CheckRegistration): string | undefined {
  const { http, tcp, udp, grpc, h2ping } = check;
  if (http !== undefined && parseProbeUrl(http) === undefined) {
    return `HTTP must be an http or https URL, got "${shownInvalidUrl(http)}"`;
  }
  for (const [key, address] of Object.entries({ TCP: tcp, UDP: udp, H2PING: h2ping })) {
    if (address !== undefined && parseProbeAddress(address) === undefined) {
      return `${key} must be host:port with a port of 1 to 65535, got "${shownInvalidUrl(address)}"`;
    }
  }
  if (grpc !== undefined && parseGrpcAddress(grpc) === undefined) {
    return `GRPC must be host:port or host:port/service, got "${shownInvalidUrl(grpc)}"`;
  }
  return undefined;
}

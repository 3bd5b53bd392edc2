import { type Endpoint, formatEndpoint, parseEndpoint } from '@konsul/runtime/internal';
import { isSerfError } from '@konsul/serf';
import { GATEWAY_PORT } from '../../config/gateway-addresses.js';

/** The error codes of gossip that mean that one side has a key which the other one lacks. */
const KEY_TROUBLE: readonly string[] = ['not-encrypted', 'decrypt-failed', 'encrypted-without-key'];

/** The codes of all peers that a join has failed at. */
export function joinCodes(error: unknown): readonly string[] {
  if (!isSerfError(error)) return [];
  return error.joinFailures.flatMap(({ reason, codes = [] }) => [reason, ...codes]);
}

/** The reasons why a join failed, each prefixed with its address, and without error codes. */
export function joinReasons(error: unknown): string {
  if (!isSerfError(error)) return error instanceof Error ? error.message : String(error);
  if (error.joinFailures.length === 0) return error.detail;
  return error.joinFailures
    .map(({ peer, detail }) => `${formatEndpoint(peer)}: ${detail}`)
    .join('; ');
}

/** The reason why an address could not be joined, with advice for the operator who typed it. */
export function joinReason(error: unknown): string {
  const [only, ...others] = isSerfError(error) ? error.joinFailures : [];
  const reason = only !== undefined && others.length === 0 ? only.detail : joinReasons(error);
  const hint = gossipKeyHint(joinCodes(error));
  return hint === undefined ? reason : `${reason} (${hint})`;
}

/**
 * The notice for an operator whose agent joined a pool in which another machine already has its
 * name.
 */
export function heldNameNotice(holder: Endpoint): string {
  return `others know the name of this agent at ${formatEndpoint(holder)} and see it here once that one has failed, within seconds; if that one lives, give each its own name with -node`;
}

/**
 * The notice for an operator whose agent reached its member limit, and so sees only a part of the
 * pool that it joined.
 */
export function turnedAwayNotice(memberCount: number): string {
  const members = memberCount === 1 ? 'one living member' : `${memberCount} living members`;
  return `this agent leaves out ${members}: raise member_limit in gossip_lan or gossip_wan`;
}

/** Whether a join failed because the other server does not have the network area. */
export function isAreaMissing(codes: readonly string[]): boolean {
  // Only the pool of an area is joined over the server port, where each area is a protocol.
  return codes.includes('UNKNOWN_PROTOCOL');
}

/** The two datacenters of a network area, as one of them sees them. */
export interface AreaSides {
  readonly datacenter: string;
  readonly peerDatacenter: string;
  /** Whether servers of the other datacenter have been in the area before. */
  readonly wasJoined: boolean;
}

/**
 * Returns advice if a join failed because the other datacenter does not have the area, and
 * otherwise undefined. A server that is starting reports the same error, because it does not know
 * its areas until it has read its log.
 */
export function missingAreaHint(
  codes: readonly string[],
  { datacenter, peerDatacenter, wasJoined }: AreaSides,
): string | undefined {
  if (!isAreaMissing(codes)) return undefined;
  const remedy = `"konsul operator area create -peer-datacenter=${datacenter}" at one of its agents, and with -tenant if ${peerDatacenter} does not trust ${datacenter}`;
  return wasJoined
    ? `${peerDatacenter} had this area before, and its server may still be starting; if this goes on, the area was deleted there: create it again, with ${remedy}`
    : `${peerDatacenter} has no area with ${datacenter} yet: create it there too, with ${remedy}; if it has one, a name may be misspelt on either side`;
}

/** Advice if a join failed because of encryption; undefined for any other reason. */
export function gossipKeyHint(codes: readonly string[]): string | undefined {
  const isOfKey = codes.some((code) => KEY_TROUBLE.includes(code));
  return isOfKey ? 'is the gossip key (encrypt or security_file) the same everywhere?' : undefined;
}

/** The default ports that operators mistake for the server port, with their real purpose. */
const OTHER_PORTS: Readonly<Record<number, string>> = {
  8301: 'LAN gossip',
  8302: 'WAN gossip',
  8500: 'HTTP',
  8501: 'HTTPS',
  8600: 'DNS',
};

/**
 * Adds advice to the reason of a failed area join if the address has a default port that serves
 * another purpose.
 */
export function withPortHint(reason: string, { port }: Endpoint): string {
  const purpose = OTHER_PORTS[port];
  if (purpose === undefined) return reason;
  return `${reason} (${port} is usually the port for ${purpose}; a network area uses the server port, by default 8300)`;
}

/**
 * Adds advice to the reason of a failed area join if the address has no port. The server port was
 * dialled then, which is closed if the other datacenter is behind a gateway.
 */
export function withGatewayHint(reason: string, address: string): string {
  const endpoint = parseEndpoint(address, 0);
  if (endpoint?.port !== 0) return reason;
  const gateway = formatEndpoint({ host: endpoint.host, port: GATEWAY_PORT });
  return `${reason} (an address without a port means the server port; if the servers there use wan_gateway, name the gateway's port: ${gateway})`;
}

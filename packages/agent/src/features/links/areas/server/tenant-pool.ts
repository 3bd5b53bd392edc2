import type { Endpoint } from '@konsul/runtime';
import type { SerfMember } from '@konsul/serf';
import { formatAddress, parseAddress } from '@konsul/swim/core/internal';

/** The most members in the area of a tenant, with this datacenter's servers. */
export const TENANT_MEMBER_COUNT_MAX = 64;

/** Refuses a member that a tenant announces as a server of this datacenter, if it is none. */
export function impostorRefusal(
  { name, tags }: SerfMember,
  { datacenter, servers }: { readonly datacenter: string; readonly servers: readonly SerfMember[] },
): string | undefined {
  if (tags['dc'] !== datacenter) return undefined;
  const isSame = (server: SerfMember): boolean =>
    `${server.name}.${datacenter}` === name && server.tags['id'] === tags['id'];
  return servers.some(isSame) ? undefined : `Member '${name}' is not a server of "${datacenter}"`;
}

/** Packets name the address for their answer, and that of a member to probe. A tenant may lie in both. */
export function isMemberAt({ host, port }: Endpoint, members: readonly SerfMember[]): boolean {
  // An IPv6 address has many spellings.
  const address = parseAddress(host);
  const spelled = address === undefined ? host : formatAddress(address);
  return members.some(({ endpoint }) => endpoint.host === spelled && endpoint.port === port);
}

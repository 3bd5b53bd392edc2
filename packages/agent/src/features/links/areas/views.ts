import type * as api from '@konsul/client/api';
import type { AreaJoinResult, AreaMember } from './messages.js';
import type { Area } from './table.js';

/** A network area. */
export function areaView(area: Area): api.Area {
  return {
    ID: area.id,
    PeerDatacenter: area.peerDatacenter,
    RetryJoin: area.retryJoin,
    UseTLS: area.useTls,
    RelayTo: area.relayTo ?? [],
    ...(area.isTenant === true ? ({ Tenant: true } satisfies Partial<api.Area>) : {}),
    ...(area.hasTokenInOverviews === true
      ? ({ TokenInOverviews: true } satisfies Partial<api.Area>)
      : {}),
  };
}

/** The result of joining one address. */
export function areaJoinResultView(result: AreaJoinResult): api.AreaJoinResponse {
  return { Address: result.address, Joined: result.isJoined, Error: result.error };
}

/** A server in an area. The round trip is in nanoseconds; -1 where it is unknown. */
export function areaMemberView(member: AreaMember): api.AreaMember {
  const { rttSeconds } = member;
  return {
    ID: member.id,
    Name: member.name,
    Addr: member.address,
    Port: member.port,
    Datacenter: member.datacenter,
    Role: 'server',
    Build: member.build,
    Protocol: member.protocol,
    Status: member.status,
    RTT: rttSeconds === undefined ? -1 : Math.round(rttSeconds * 1e9),
  };
}

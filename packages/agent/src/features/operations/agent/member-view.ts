import type * as api from '@konsul/client/api';
import type { FilterField } from '../../../kit/filter/filter-schema.js';
import type { AgentMember } from './local-agent.js';

/** Serf's numbers for the statuses of members. Serf uses 0 for an unknown status. */
const statusNumbers: Readonly<Record<AgentMember['status'], number>> = {
  alive: 1,
  leaving: 2,
  left: 3,
  failed: 4,
};

/**
 * A gossip member in the form of the API. `Delegate` versions are those of Serf's protocol,
 * `Protocol` versions those of the gossip protocol below it.
 */
export function memberView(member: AgentMember): api.AgentMember {
  const { gossipVersions, serfVersions } = member;
  return {
    Name: member.name,
    Addr: member.endpoint.host,
    Port: member.endpoint.port,
    Tags: member.tags,
    Status: statusNumbers[member.status],
    ProtocolMin: gossipVersions.min,
    ProtocolMax: gossipVersions.max,
    ProtocolCur: gossipVersions.current,
    DelegateMin: serfVersions.min,
    DelegateMax: serfVersions.max,
    DelegateCur: serfVersions.current,
  };
}

const text: FilterField = { type: 'string' };
const number: FilterField = { type: 'number' };

/** The fields of members that filters can use. */
export const memberSchema: FilterField = {
  type: 'record',
  fields: {
    Name: text,
    Addr: text,
    Port: number,
    Tags: { type: 'map', value: text },
    Status: number,
    ProtocolMin: number,
    ProtocolMax: number,
    ProtocolCur: number,
    DelegateMin: number,
    DelegateMax: number,
    DelegateCur: number,
  },
};

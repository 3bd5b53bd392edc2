import { tableKey } from '../../../store/byte-string.js';
import type { Indexed } from '../../../store/indexed.js';
import { count, flag, maybe, messageCodec, text, texts } from '../../../store/message.js';
import { readValues } from '../../../store/read-table.js';
import { type State, treeOf } from '../../../store/state.js';
import { defineTable, type Table } from '../../../store/table.js';
import { ignoredWatches } from '../../../store/watch-set.js';

/** The settings of a network area that say how far its peer datacenter is trusted. */
export interface AreaTrust {
  /** The peer is a tenant: it is linked with this datacenter, which does not trust it. */
  readonly isTenant?: boolean | undefined;
  /** Calls take this datacenter's tokens over this area, also outside of the federation. */
  readonly hasTokenInOverviews?: boolean | undefined;
}

/** A network area: a gossip pool of the servers of two datacenters. */
export interface Area extends Indexed, AreaTrust {
  /** A UUID. Each of the two datacenters has its own id for the area. */
  readonly id: string;
  readonly peerDatacenter: string;
  /** Addresses of servers in the other datacenter, to try until one answers. */
  readonly retryJoin: readonly string[];
  readonly useTls: boolean;
  /**
   * The datacenters to which calls from the peer datacenter are relayed; `*` means all. If the
   * field is absent, no calls are relayed, so that two datacenters do not reach each other through
   * a common neighbour by accident.
   */
  readonly relayTo?: readonly string[] | undefined;
  /**
   * The addresses at which a leader last saw the peer's servers, for servers that have never met
   * them.
   */
  readonly lastSeenAt?: readonly string[] | undefined;
}

/** Areas by id, and by peer datacenter. */
export const areaTable: Table<Area, 'peer'> = defineTable({
  name: 'areas',
  number: 7,
  record: messageCodec({
    id: text(1),
    peerDatacenter: text(2),
    retryJoin: texts(3),
    useTls: flag(4),
    relayTo: maybe(texts(5)),
    isTenant: maybe(flag(6)),
    hasTokenInOverviews: maybe(flag(7)),
    lastSeenAt: maybe(texts(8)),
    createIndex: count(14),
    modifyIndex: count(15),
  }),
  key: ({ id }) => tableKey(id),
  keys: { peer: ({ peerDatacenter }) => tableKey(peerDatacenter) },
});

/** The area with a peer datacenter, in any letter case. */
export function areaWith(state: State, datacenter: string): Area | undefined {
  return treeOf(state, areaTable, 'peer').get(tableKey(datacenter));
}

const tenantCounts = new WeakMap<object, number>();

/** The number of tenants' areas. Each call of a tenant asks, so it is kept until the areas change. */
export function countTenants(state: State): number {
  const tree = treeOf(state, areaTable);
  const count =
    tenantCounts.get(tree) ??
    readValues(state, areaTable, ignoredWatches).value.filter(({ isTenant }) => isTenant).length;
  tenantCounts.set(tree, count);
  return count;
}

import { emptyRoleState, hasElections, type RoleAction } from '@konsul/replicator/core/internal';
import { tableKey } from '../../../../store/byte-string.js';
import { type State, treeOf } from '../../../../store/state.js';
import type { StateTransaction } from '../../../../store/state-transaction.js';
import { nodeTable } from '../../../data/catalog/table.js';
import { globalKindsOf } from '../../../global/federation/kinds.js';
import { reduceFederation } from '../../../global/federation/reduce.js';
import { federationRoleTable, otherPrimary, roleOf } from '../../../global/federation/table.js';
import { type Area, areaTable } from '../../../links/areas/table.js';
import { pinnedVersions, pinTable, strictest } from '../../regions/table.js';

/**
 * Moves the nodes of a backup from another datacenter into this one. DNS builds the names of nodes
 * from their datacenter. Yields after each node, so that the caller can pause.
 */
export function* moveNodes(
  transaction: StateTransaction,
  backup: State,
  datacenter: string,
): Generator<undefined> {
  for (const { value: node } of treeOf(backup, nodeTable).entries()) {
    if (node.datacenter !== '' && node.datacenter.toLowerCase() !== datacenter) {
      transaction.table(nodeTable).put({ ...node, datacenter });
    }
    yield;
  }
}

/**
 * Keeps the running areas connected, since the restore and the global data may come over them. An
 * area that the backup has, too, gets the backup's relay list. It keeps its id, under which its
 * pool runs and its members are remembered. A tenant stays one, whichever of the two has the mark.
 */
export function keepAreas(
  transaction: StateTransaction,
  { backup, running }: { readonly backup: State; readonly running: State },
  datacenter: string,
): void {
  const areas = transaction.table(areaTable);
  const savedWith = (peer: string): Area | undefined =>
    treeOf(backup, areaTable, 'peer').get(tableKey(peer));
  const withItself = savedWith(datacenter);
  if (withItself !== undefined) areas.delete(tableKey(withItself.id));
  for (const { value: area } of treeOf(running, areaTable).entries()) {
    const saved = savedWith(area.peerDatacenter);
    const isTenant = area.isTenant === true || saved?.isTenant === true;
    if (saved?.id === area.id && !isTenant) continue;
    if (saved !== undefined) areas.delete(tableKey(saved.id));
    const kept = {
      ...(saved?.lastSeenAt && { lastSeenAt: saved.lastSeenAt }),
      ...area,
      retryJoin: area.retryJoin.length > 0 ? area.retryJoin : (saved?.retryJoin ?? []),
      ...(saved?.relayTo === undefined ? {} : { relayTo: saved.relayTo }),
    };
    areas.put(isTenant ? asTenant(kept) : kept);
  }
}

function asTenant({ relayTo, hasTokenInOverviews, ...area }: Area): Area {
  return { ...area, useTls: true, isTenant: true };
}

/** Keeps the running regions, since a backup from before a region would open it. */
export function keepRegions(
  transaction: StateTransaction,
  { backup, running }: { readonly backup: State; readonly running: State },
): void {
  for (const { value } of treeOf(running, pinTable).entries()) {
    const versions = strictest([...value.versions, ...pinnedVersions(backup, value.name)]);
    transaction.table(pinTable).put({ ...value, versions });
  }
}

/**
 * Whether the running federation gives way to the backup's. Empty servers that name their own
 * datacenter as the primary bootstrap a federation before an operator can restore them. Without a
 * sign of the backup's other members they keep it, since a sealed lab would wait for those forever.
 */
export function isReturning(
  states: { readonly backup: State; readonly running: State },
  datacenter: string,
  possibleMembers: readonly string[],
): boolean {
  return formerMembers(states, datacenter).some((name) => possibleMembers.includes(name));
}

/** The other members of the backup's federation, if it is not the running one and lists this datacenter. */
export function formerMembers(
  { backup, running }: { readonly backup: State; readonly running: State },
  datacenter: string,
): readonly string[] {
  const { id, members = [] } = roleOf(backup).record ?? {};
  const isFormer = id !== roleOf(running).record?.id && members.includes(datacenter);
  return isFormer ? members.filter((name) => name !== datacenter) : [];
}

/**
 * Drops the history of runs from another federation's backup at a secondary, as a join does. The
 * primary would take these runs for writes that it has lost, and merge them. Without them, the
 * secondary copies the primary's data and sets the backup's items aside. A primary keeps the runs,
 * since its restore is the way to move global data into a new federation, unless it is an elected
 * one, which the restore makes a secondary.
 */
export function dropForeignRuns(
  transaction: StateTransaction,
  { backup, running }: { readonly backup: State; readonly running: State },
  datacenter: string,
): void {
  const isElected = hasElections(roleOf(running).record);
  if (otherPrimary(running, datacenter) === undefined && !isElected) return;
  const { record, removal, revision } = roleOf(backup);
  if (record === undefined || record.id === roleOf(running).record?.id) return;
  transaction.table(federationRoleTable).put({ ...emptyRoleState, record, removal, revision });
}

/**
 * Drops the areas, and takes the data out of its federation into a new one, as a removal and a
 * founding would. The new id and secret keep the copy from ever passing for a member.
 */
export function standAlone(
  transaction: StateTransaction,
  { backup, running }: { readonly backup: State; readonly running: State },
  { datacenter, drawId }: { readonly datacenter: string; readonly drawId: () => string },
): void {
  const areas = transaction.table(areaTable);
  for (const { key } of [...areas.scan('')]) areas.delete(key);
  const { record } = roleOf(backup);
  const actions: readonly RoleAction[] = [
    {
      type: 'restore',
      record: record && { ...record, members: [] },
      revision: roleOf(running).revision,
    },
    { type: 'found', secret: drawId() + drawId() },
  ];
  for (const action of actions) {
    const command = { action, random: drawId(), pool: [] };
    reduceFederation(transaction, globalKindsOf(transaction), { datacenter, command });
  }
}

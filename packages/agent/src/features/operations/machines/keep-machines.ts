import { tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { localTokenKey, tokenTable } from '../../access/acl/table.js';
import { deleteNode } from '../../data/catalog/nodes.js';
import {
  enrolmentOf,
  enrolmentTable,
  listingTable,
  type Machine,
  machineNamed,
  machineTable,
  machineWithId,
} from './table.js';

/**
 * Keeps the running machines, bars, listed services and enrolment secret through a restore, which
 * must neither lock a machine out nor let a revoked one in. The backup adds its own only if this
 * datacenter has lost its data since.
 */
export function keepMachines(
  transaction: StateTransaction,
  { backup, running }: { readonly backup: State; readonly running: State },
  datacenter: string,
): void {
  const saved = enrolmentOf(backup);
  const present = enrolmentOf(running);
  if (saved === undefined && present === undefined) return;
  const isLost = saved?.datacenter === datacenter && saved.generation !== present?.generation;
  transaction.table(enrolmentTable).put({
    generation: present?.generation ?? '',
    datacenter,
    secretHash: present?.secretHash || (isLost ? saved.secretHash : ''),
    isReplacedHere: present?.isReplacedHere ?? false,
    formerSecrets: present?.formerSecrets ?? [],
  });
  const machines = transaction.table(machineTable);
  const tokens = transaction.table(tokenTable);
  for (const { key, value } of treeOf(backup, machineTable).entries()) {
    if (isLost && isStillValid(value, running)) continue;
    machines.delete(key);
    if (value.accessorId !== '') tokens.delete(localTokenKey(value.accessorId));
  }
  for (const { value } of treeOf(running, machineTable).entries()) {
    if (machines.get(tableKey(value.name)) !== undefined) continue;
    machines.put(value);
    if (value.kind === 'revoked') deleteNode(transaction, value.name);
    const token = treeOf(running, tokenTable).get(localTokenKey(value.accessorId));
    if (token !== undefined) tokens.put(token);
  }
  const listings = transaction.table(listingTable);
  if (!isLost) for (const { key } of treeOf(backup, listingTable).entries()) listings.delete(key);
  for (const { value } of treeOf(running, listingTable).entries()) listings.put(value);
}

/** A bar of the backup also ends a machine that got in while the bar was forgotten. */
function isStillValid(saved: Machine, running: State): boolean {
  const present = machineNamed(running, saved.name);
  if (saved.kind !== 'enrolled') return present?.kind !== 'server';
  return present === undefined && machineWithId(running, saved.nodeId) === undefined;
}

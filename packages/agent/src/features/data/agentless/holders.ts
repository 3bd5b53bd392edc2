import { foldCase, tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import type { TableChange } from '../../../store/table-change.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { SERVICE_MAINTENANCE_PREFIX } from '../catalog/check-ids.js';
import { nodeOf } from './addresses.js';
import { type Instance, type InstanceCheck, isTtl, type RegistrationKey } from './model.js';
import { type InstanceIndex, instanceTable } from './table.js';

/** The instance that a caller means by a service id: the one at its address, or else the unbound one. */
export function findInstance(
  state: State,
  id: string,
  caller: string,
  watch?: WatchSet,
): Instance | undefined {
  const own = tableKey(nodeOf(caller), id);
  const byNode = treeOf(state, instanceTable);
  const unbound = treeOf(state, instanceTable, 'unboundId');
  if (watch === undefined) return byNode.get(own) ?? unbound.get(tableKey(id));
  return byNode.getWatched(own, watch) ?? unbound.getWatched(tableKey(id), watch);
}

/** Like {@link findInstance}, by the id of a check. Unbound instances may share the id of a probed one. */
export function findByCheck(state: State, checkId: string, caller: string): Instance | undefined {
  return (
    treeOf(state, instanceTable, 'check').get(tableKey(checkId, nodeOf(caller))) ??
    firstOf(treeOf(state, instanceTable, 'unboundCheck').entries(tableKey(checkId)))
  );
}

/** The instance, unless it is gone or has registered again. */
export function registeredAs(
  transaction: StateTransaction,
  key: RegistrationKey,
): Instance | undefined {
  const known = transaction.table(instanceTable).get(tableKey(key.node, key.id));
  return known?.registrationIndex === key.registrationIndex ? known : undefined;
}

/** The check of an instance with this id, in any letter case. */
export function checkOfInstance({ checks }: Instance, checkId: string): InstanceCheck | undefined {
  return checks.find(({ id }) => isSameId(id, checkId));
}

/** The id of the instance whose maintenance a check id stands for; undefined for other checks. */
export function serviceInMaintenance(checkId: string): string | undefined {
  const isMaintenance = foldCase(checkId).startsWith(SERVICE_MAINTENANCE_PREFIX);
  return isMaintenance ? checkId.slice(SERVICE_MAINTENANCE_PREFIX.length) : undefined;
}

/** Whether the catalog takes two ids for one. */
export function isSameId(one: string, other: string): boolean {
  return one === other || tableKey(one) === tableKey(other);
}

/** An instance that holds an id which a newcomer wants. */
export interface Holder {
  readonly instance: Instance;
  /** Names the id, such as `check ID "web-ttl"`. */
  readonly shownId: string;
}

type Rows = TableChange<Instance, InstanceIndex>;

/** The other instances that cannot stay beside this one, each once. */
export function holdersAgainst(transaction: StateTransaction, newcomer: Instance): Holder[] {
  const rows = transaction.table(instanceTable);
  const holders = new Map<Instance, Holder>();
  const add = (found: readonly Instance[], kind: string, id: string): void => {
    for (const instance of found) {
      const isItself = instance.node === newcomer.node && isSameId(instance.id, newcomer.id);
      if (isItself || holders.has(instance)) continue;
      holders.set(instance, { instance, shownId: `${kind} ID ${JSON.stringify(id)}` });
    }
  };
  const { id, isBound, checks } = newcomer;
  add(rows.entriesBy(isBound ? 'unboundId' : 'id', tableKey(id)).map(toValue), 'service', id);
  for (const check of checks) add(holdersOfCheck(rows, newcomer, check), 'check', check.id);
  return [...holders.values()];
}

function holdersOfCheck(rows: Rows, newcomer: Instance, check: InstanceCheck): Instance[] {
  const key = tableKey(check.id);
  const onNode = rows.entriesBy('check', tableKey(check.id, newcomer.node)).map(toValue);
  const takesHeartbeats = (other: Instance): boolean =>
    isTtl(check) || isTtl(checkOfInstance(other, check.id) ?? check);
  // If one unbound holder is probed, all holders are. That saves a look at thousands of them.
  const unbound = firstOf(rows.scanBy('unboundCheck', key));
  if (unbound !== undefined && !takesHeartbeats(unbound)) return onNode;
  const others = rows.entriesBy(newcomer.isBound ? 'unboundCheck' : 'check', key).map(toValue);
  return [...onNode, ...others.filter(takesHeartbeats)];
}

export function firstOf(entries: Iterable<{ readonly value: Instance }>): Instance | undefined {
  for (const { value } of entries) return value;
  return undefined;
}

function toValue({ value }: { readonly value: Instance }): Instance {
  return value;
}

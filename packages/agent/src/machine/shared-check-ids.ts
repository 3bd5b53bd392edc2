// The catalogue has one check for each id of a node. If two services use the same id, the later
// check keeps it and the earlier one is renamed, since a service without checks counts as healthy.

import type { CheckRecord } from '../features/data/catalog/local/records.js';
import { UNREAD_CHECK_TYPE } from '../features/data/catalog/reserved-names.js';
import { tableKey } from '../store/byte-string.js';
import { isSame } from '../store/structural-equality.js';

/** The id of a check after another service has taken its own. */
export function renamedIdOf({ check }: CheckRecord): string {
  return `_renamed:${check.serviceId}:${check.checkId}`;
}

export function renamed(record: CheckRecord): CheckRecord {
  const id = renamedIdOf(record);
  const registration = { ...record.registration, id };
  return { ...record, registration, check: { ...record.check, checkId: id } };
}

/**
 * Whether a check would end the test of another service, or of the node, by taking the id of
 * `holder`. The same definition may move between the node and a service.
 */
export function collides(record: CheckRecord, holder: CheckRecord): boolean {
  const [own, other] = [record.check, holder.check];
  if (tableKey(own.serviceId) === tableKey(other.serviceId)) return false;
  // A placeholder stands for the file of its id, which the check replaces.
  if (own.type === UNREAD_CHECK_TYPE || other.type === UNREAD_CHECK_TYPE) return false;
  if (own.serviceId !== '' && other.serviceId !== '') return true;
  const [one, two] = [record, holder].map(({ registration }) => ({
    ...registration,
    serviceId: '',
  }));
  return !isSame(one, two);
}

/** Tells which checks of the configuration share an id, one sentence for each that is renamed. */
export function collisionNotices(records: readonly CheckRecord[]): readonly string[] {
  const holders = new Map<string, CheckRecord>();
  return records.flatMap((record) => {
    const key = tableKey(record.check.checkId);
    const holder = holders.get(key);
    holders.set(key, record);
    if (holder === undefined || !collides(record, holder)) return [];
    const id = JSON.stringify(record.check.checkId);
    return `${ownerOf(holder)} and ${ownerOf(record)} both have a check with the id ${id}; the first runs as ${JSON.stringify(renamedIdOf(holder))}`;
  });
}

function ownerOf({ check: { serviceId } }: CheckRecord): string {
  return serviceId === '' ? 'the node' : `service ${JSON.stringify(serviceId)}`;
}

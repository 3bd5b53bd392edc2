import { isSameValue, type WriteOperation } from '@konsul/replicator/core/internal';
import type { ByteString } from '../../../store/byte-string.js';
import type { State } from '../../../store/state.js';
import { globalItemsOf } from '../../global/federation/global-items.js';
import { CHANGES_MAX, ROLLOUT_BYTES_MAX } from './limits.js';
import type { RolloutChange } from './model.js';
import { nameOf } from './names.js';
import { bytesOfChanges } from './records.js';

const NO_BYTES = new Uint8Array(0);
const TOO_MANY = `a rollout can change at most ${CHANGES_MAX} items`;

/**
 * Converts the operations of a write into the changes of a rollout. The last operation on an item
 * counts, and items that would keep their values are left out. Conditions are ignored.
 *
 * @returns a reason instead if the changes exceed the limits of a rollout.
 */
export function changesOf(
  state: State,
  operations: readonly WriteOperation[],
): readonly RolloutChange[] | string {
  const items = globalItemsOf(state);
  const values = new Map<ByteString, Uint8Array | undefined>();
  for (const operation of operations) {
    if (operation.type === 'set') values.set(operation.key, operation.value);
    if (operation.type === 'delete') values.set(operation.key, undefined);
    if (operation.type !== 'delete-prefix') continue;
    for (const key of values.keys()) if (key.startsWith(operation.prefix)) values.delete(key);
    for (const { key, isDeleted } of items.heads(operation.prefix)) {
      if (!isDeleted) values.set(key, undefined);
      if (values.size > CHANGES_MAX) return TOO_MANY;
    }
  }
  const changes: RolloutChange[] = [];
  let bytes = 0;
  for (const [key, value] of values) {
    const held = items.get(key);
    const before = held?.value;
    if (isSameValue(before, value)) continue;
    const name = nameOf(key, value ?? before ?? NO_BYTES);
    const formerName = before === undefined ? name : nameOf(key, before);
    const change = {
      key,
      name,
      formerName: formerName === name ? '' : formerName,
      isDeletion: value === undefined,
      value: value ?? NO_BYTES,
      base: before && held?.version,
      before: before ?? NO_BYTES,
    };
    bytes += bytesOfChanges([change]);
    if (bytes > ROLLOUT_BYTES_MAX) {
      return `the old and new values of a rollout must fit into ${ROLLOUT_BYTES_MAX} bytes`;
    }
    if (changes.push(change) > CHANGES_MAX) return TOO_MANY;
  }
  return changes;
}

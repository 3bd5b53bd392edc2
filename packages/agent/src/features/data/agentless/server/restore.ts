import { paceOf, sleep } from '@konsul/runtime';
import { PART_WEIGHT_MAX, weightOf } from '../../../../request/weight.js';
import { type State, treeOf } from '../../../../store/state.js';
import { isSame } from '../../../../store/structural-equality.js';
import type { Change, Instance } from '../model.js';
import { instanceTable } from '../table.js';
import { type LeaderParts, writeChanges } from './liveness.js';

const ENTRY_COUNT_MAX = 128;
const ATTEMPT_COUNT_MAX = 5;
const RETRY_MS = 1000;

/**
 * Writes the instances again that a restore has removed or set back. An agent would send its services
 * again, but most clients never register twice. Instances that only the backup has stay.
 */
export async function writeNewerInstances(
  server: LeaderParts,
  before: State,
  isLeading: () => boolean,
): Promise<void> {
  const { holder, context } = server;
  const pace = paceOf(context.clock);
  const isLost = (instance: Instance): boolean => {
    const found = treeOf(holder.state, instanceTable).get(instanceTable.key(instance));
    if (found === undefined) return true;
    const { registrationIndex } = found;
    const isFromBackup = registrationIndex <= holder.restoredIndex;
    return isFromBackup && !isSame(found, { ...instance, registrationIndex });
  };
  const write = async (instances: readonly Instance[]): Promise<void> => {
    for (let attempt = 1; isLeading(); attempt += 1) {
      const lost = instances.filter(isLost);
      const changes = lost.map((instance): Change => ({ type: 'restore', instance }));
      try {
        if (changes.length > 0) await writeChanges(server, changes);
        return;
      } catch (error) {
        if (attempt === ATTEMPT_COUNT_MAX || !isLeading()) throw error;
        await sleep(context.clock, RETRY_MS);
      }
    }
    throw new Error('this server has lost the leadership');
  };
  let batch: Instance[] = [];
  let weight = 0;
  for (const { value } of treeOf(before, instanceTable).entries('')) {
    await pace.spend();
    if (!isLost(value)) continue;
    batch.push(value);
    weight += weightOf(value);
    if (batch.length < ENTRY_COUNT_MAX && weight < PART_WEIGHT_MAX) continue;
    await write(batch);
    [batch, weight] = [[], 0];
  }
  if (batch.length > 0) await write(batch);
}

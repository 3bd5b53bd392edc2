import type { WriteOperation } from '@konsul/replicator';
import { hasReason } from '../../../../request/request-error.js';
import type { State } from '../../../../store/state.js';
import { planWriteBack, type WriteBackFate, type WriteBackRequest } from '../write-back.js';
import type { GlobalWriteReceipt } from './global-writer.js';

/** Maximum size of the values in one write, which is one entry of the primary's log. */
const WRITE_BYTES_MAX = 262_144;

export interface WriteBackHost {
  readonly datacenter: string;
  readonly state: () => State;
  readonly write: (operations: readonly WriteOperation[]) => Promise<GlobalWriteReceipt>;
}

/**
 * Restores set-aside items by writing them again. Skips items that somebody else has written or
 * deleted, unless `isForced` is set.
 *
 * @returns the outcome for each item.
 */
export async function writeItemsBack(
  request: WriteBackRequest,
  { datacenter, state, write }: WriteBackHost,
): Promise<readonly WriteBackFate[]> {
  const steps = planWriteBack(state(), request, datacenter);
  const fates = steps.map(({ fate }) => fate);
  if (request.isPlan) return fates;
  let batch: { readonly place: number; readonly operation: WriteOperation }[] = [];
  let bytes = 0;
  const isWritten = async (operations: readonly WriteOperation[]): Promise<boolean> => {
    try {
      return (await write(operations)).isDone;
    } catch (error) {
      if (hasReason(error, 'DUPLICATE')) return false;
      throw error;
    }
  };
  const flush = async (): Promise<void> => {
    const operations = batch.map(({ operation }) => operation);
    const isDone = operations.length === 0 || (await isWritten(operations));
    // The whole batch fails if somebody has written one of its items, or taken one of its names,
    // meanwhile. In that case, retry the items one by one.
    for (const { place, operation } of isDone ? [] : batch) {
      const isAlone = operations.length === 1;
      if (isAlone || !(await isWritten([operation]))) fates[place] = 'changed';
    }
    batch = [];
    bytes = 0;
  };
  for (const [place, { operation }] of steps.entries()) {
    if (operation === undefined) continue;
    const size = operation.type === 'set' ? operation.value.length : 0;
    if (batch.length > 0 && bytes + size > WRITE_BYTES_MAX) await flush();
    batch.push({ place, operation });
    bytes += size;
  }
  await flush();
  return fates;
}

import { type Growth, SMALL_ROW_BYTES } from '../../../store/growth.js';
import { type State, treeOf } from '../../../store/state.js';
import type { KvWrite } from './pairs.js';
import { kvTable } from './table.js';

/** The key in which a semaphore lists its holders. Clients write it without a lock. */
const SEMAPHORE_SUFFIX = '/.lock';

/** The growth of a plain write. A value may always be replaced by one that is no longer. */
export function pairGrowth(write: KvWrite, state: State): Growth {
  return write.key.endsWith(SEMAPHORE_SUFFIX) ? lockGrowth(write, state) : overwrite(write, state);
}

/** The growth of a write that takes or releases a lock. */
export function lockGrowth(write: KvWrite, state: State): Growth {
  const growth = overwrite(write, state);
  const isSmall = write.key.length + write.value.length <= SMALL_ROW_BYTES;
  return growth === 'data' && isSmall ? 'reserve' : growth;
}

function overwrite({ key, value }: KvWrite, state: State): Growth {
  const stored = treeOf(state, kvTable).get(key);
  return stored !== undefined && value.length <= stored.value.length ? 'none' : 'data';
}

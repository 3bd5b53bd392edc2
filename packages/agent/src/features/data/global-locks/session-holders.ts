import type { ByteString } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { roleOf } from '../../global/federation/table.js';
import { ALL_GLOBAL_KEYS } from '../kv/global-locks.js';
import { kvTable, lockTable } from '../kv/table.js';
import { LOCK_DELAY_MAX_MS, lockDelayTable } from '../sessions/lock-delays.js';
import { lockOn } from './lock-items.js';

/**
 * How long a session of the former primary may believe that it holds a key. That primary ends its
 * locks within 15 s after it has lost its majority, and holders notice that within a lock delay.
 */
export const FORMER_SESSION_MS: number = 15_000 + LOCK_DELAY_MAX_MS;

/**
 * Whether a program may hold a key by a session, in this primary or in the one before it.
 *
 * @param primaryMs the time for which this datacenter is known to have been the primary.
 */
export function maySessionHold(state: State, key: ByteString, primaryMs: number): boolean {
  const delays = treeOf(state, lockDelayTable);
  if ((treeOf(state, lockTable).get(key) ?? delays.get(key)) !== undefined) return true;
  // A session lock writes its key, and the end of a global lock deletes it.
  const isLeft = treeOf(state, kvTable).get(key) !== undefined && lockOn(state, key) === undefined;
  if (!isLeft) return false;
  if (delays.get(ALL_GLOBAL_KEYS) !== undefined) return true;
  const { record, line } = roleOf(state);
  const hasMoved = line.some(({ primary }) => primary !== record?.primary);
  return hasMoved && primaryMs < FORMER_SESSION_MS;
}

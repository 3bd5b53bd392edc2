import type { State } from '../../../../store/state.js';
import { isIsolated } from '../../../links/isolation/table.js';
import { roleOf } from '../table.js';

/**
 * Whether a datacenter has no federation, or one that never had a second member. A member that has
 * lost its data looks the same. An isolated copy is known to stand alone.
 */
export function isLone(state: State): boolean {
  if (isIsolated(state)) return false;
  const { record } = roleOf(state);
  return record === undefined || (record.members.length === 1 && record.cuts === 0);
}

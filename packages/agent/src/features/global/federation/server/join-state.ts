import type { State } from '../../../../store/state.js';
import { roleOf } from '../table.js';
import { ownItemCount } from './federation-report.js';

/**
 * Where a datacenter stands towards the federation that `primary_datacenter` names.
 *
 * - `settled`: it belongs to a federation, or the setting names no other datacenter.
 * - `joining`: it is configured, but has not yet joined. It does not stand alone: any global data
 *   that it stored would be a second copy, and would keep it from joining.
 * - `holding-data`: it has global data of its own, so it stands alone until an operator joins it.
 * - `removed`: it stands alone, whatever the setting says.
 */
export type JoinState = 'settled' | 'joining' | 'holding-data' | 'removed';

export interface JoinSettings {
  readonly datacenter: string;
  /** This datacenter's own name if the setting is absent. */
  readonly primaryDatacenter: string;
}

export function joinStateOf(
  state: State,
  { datacenter, primaryDatacenter }: JoinSettings,
): JoinState {
  const { record, removal } = roleOf(state);
  if (record !== undefined || primaryDatacenter === datacenter) return 'settled';
  if (removal !== undefined) return 'removed';
  return ownItemCount(state) > 0 ? 'holding-data' : 'joining';
}

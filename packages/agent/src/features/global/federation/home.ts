import { homeOf } from '@konsul/replicator/core/internal';
import type { State } from '../../../store/state.js';
import { roleOf } from './table.js';

/**
 * The datacenter whose rights count for global data: the one that an operator last made the
 * primary. Undefined outside a federation.
 */
export function homeIn(state: State): string | undefined {
  const { record } = roleOf(state);
  return record && homeOf(record);
}

/** The home, if it is another datacenter than this one. */
export function otherHome(state: State, datacenter: string): string | undefined {
  const home = homeIn(state);
  return home === datacenter ? undefined : home;
}

/** Whether the home has said that it denies requests which no rule matches. */
export function isHomeDenying(state: State): boolean {
  const home = roleOf(state).record?.home;
  return home?.defaultPolicy === 'deny' && home.datacenter === homeIn(state);
}

import type { TaskSubject } from '../../../../cluster/repeater.js';
import type { StateHolder } from '../../../../store/state-holder.js';
import { isFederated } from '../table.js';

/** For periodic work that a datacenter without a federation does not have. */
export function federationSubject(holder: Pick<StateHolder, 'state' | 'onChanged'>): TaskSubject {
  return {
    exists: () => isFederated(holder.state),
    onChanged: (listener) => holder.onChanged(listener),
  };
}

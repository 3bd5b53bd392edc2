import { putInstance } from '../../src/features/data/agentless/listing.js';
import type { Instance } from '../../src/features/data/agentless/model.js';
import { Hooks } from '../../src/store/hooks.js';
import { emptyState, type State } from '../../src/store/state.js';
import { StateTransaction } from '../../src/store/state-transaction.js';

/** A state that has nothing but one instance without an agent. */
export function stateWith(instance: Instance): State {
  const transaction = new StateTransaction(emptyState({ hooks: new Hooks([]) }), 1);
  putInstance(transaction, instance, 'dc1');
  return transaction.commit().state;
}

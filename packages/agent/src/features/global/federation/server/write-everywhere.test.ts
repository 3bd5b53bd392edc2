import { expect, test } from 'vitest';
import { emptyState } from '../../../../store/state.js';
import { StateTransaction } from '../../../../store/state-transaction.js';
import { stateSchema } from '../../../state-machine.js';
import { federationRoleTable, roleOf } from '../table.js';
import { writeEverywhere } from './write-everywhere.js';

test.each([
  ['before', 'the federation', { type: 'failure', message: 'refused' }],
  ['after', 'the own log', { type: 'value', value: 'the own log' }],
])("if a bootstrap comes just %s a server's write, %s executes it", async (_, place, outcome) => {
  const holder = { state: emptyState(stateSchema) };
  const propose = async (): Promise<object> => {
    const transaction = new StateTransaction(holder.state, 1);
    const record = { members: ['dc1'] } as never;
    transaction.table(federationRoleTable).put({ ...roleOf(holder.state), record });
    holder.state = transaction.commit().state;
    return outcome;
  };
  const writeGlobally = async () => ({ answer: 'the federation' });
  const log = { holder, consensus: { propose }, writeGlobally } as never;
  expect(await writeEverywhere(log, { command: () => Uint8Array.of(1) } as never, {})).toBe(place);
});

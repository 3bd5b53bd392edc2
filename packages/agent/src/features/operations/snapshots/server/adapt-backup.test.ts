import type { FederationRecord } from '@konsul/replicator/core';
import { expect, test } from 'vitest';
import { emptyState, type State } from '../../../../store/state.js';
import { StateTransaction } from '../../../../store/state-transaction.js';
import { possibleMembersOf } from '../../../global/federation/server/data-loss-rule.js';
import { federationRoleTable, roleOf } from '../../../global/federation/table.js';
import { stateSchema } from '../../../state-machine.js';
import { isReturning } from './adapt-backup.js';

function federated(id: string, members: readonly string[]): State {
  const empty = emptyState(stateSchema);
  const transaction = new StateTransaction(empty, 1);
  const record = { id, members } as FederationRecord;
  transaction.table(federationRoleTable).put({ ...roleOf(empty), record });
  return transaction.commit().state;
}

const SEALED = {
  own: 'dc1',
  diallers: [],
  listedBy: undefined,
  isRemoved: false,
  answered: [],
  unanswered: [],
  isSearching: false,
};

test.each([
  ['a member has dialled', true, { diallers: ['dc2'] }],
  ['a linked member has yet to answer', true, { unanswered: ['dc2'] }],
  ['a member that joined after the backup lists it', true, { listedBy: 'dc3', answered: ['dc2'] }],
  ['nobody has dialled', false, {}],
  ['only a stranger has dialled', false, { diallers: ['guest'] }],
  ['the dialler does not list it', false, { diallers: ['dc2'], answered: ['dc2'] }],
  ['it was removed', false, { diallers: ['dc2'], isRemoved: true }],
  ['it has another name', false, { diallers: ['dc2'], own: 'staging' }],
])("if %s, a datacenter returns to its backup's federation: %s", (_, returns, changes) => {
  const { own, diallers, ...facts } = { ...SEALED, ...changes };
  const states = { backup: federated('old', ['dc1', 'dc2']), running: federated('new', [own]) };
  expect(isReturning(states, own, possibleMembersOf(facts, diallers))).toBe(returns);
});

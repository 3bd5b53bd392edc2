import { emptyRoleState, type RoleState } from '@konsul/replicator/core';
import { expect, test } from 'vitest';
import { ClosedDatacenter } from '../../../test/support/closed-datacenter.js';
import type { Authorizer } from '../../request/authorizer.js';
import { StateTransaction } from '../../store/state-transaction.js';
import { federationRoleTable } from '../federation/table.js';
import { aclAuthorizer, nobody } from './authorizer.js';
import { tokenTable } from './table.js';

/** The authorizer of a secondary that has policies, and all writes of the primary up to `end`. */
function secondaryUpTo(end: number): Authorizer {
  const { holder } = new ClosedDatacenter(() => ({ wallMs: () => 0 }));
  const transaction = new StateTransaction(holder.state, 10);
  const role = { ...emptyRoleState, record: { primary: 'dc1' }, line: [{ run: 'a', end }] };
  transaction.table(federationRoleTable).put(role as unknown as RoleState);
  // The token `early` has arrived before its policy.
  const early = {
    ...nobody,
    accessorId: 'e',
    secretId: 'early',
    policies: [{ id: 'p', name: '' }],
  };
  transaction.table(tokenTable).put(early);
  const { state } = transaction.commit();
  const options = { datacenter: 'dc2', defaultPolicy: 'deny', setupSecret: 'first' } as const;
  return aclAuthorizer({ ...options, state: () => state, wallMs: () => 0 });
}

test('no token counts as unknown while the first copy of the global data is incomplete', () => {
  const { verdictOf } = secondaryUpTo(0);
  expect(verdictOf('first')({ resource: 'operator', name: '', access: 'write' })).toBe(true);
  expect(() => verdictOf('other')).toThrow('[NOT_READY]');
  expect(() => verdictOf('early')).toThrow('[NOT_READY]');
  expect(verdictOf('root')({ resource: 'key', name: 'a', access: 'read' })).toBe(true);
});

test('the setup token has no rights of its own once the copy is complete', () => {
  expect(() => secondaryUpTo(7).verdictOf('first')).toThrow('ACL not found');
  expect(secondaryUpTo(7).verdictOf('early').bearer?.accessorId).toBe('e');
});

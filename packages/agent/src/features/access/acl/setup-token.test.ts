import { emptyRoleState, type RoleState } from '@konsul/replicator/core';
import { expect, test } from 'vitest';
import { ClosedDatacenter } from '../../../../test/support/closed-datacenter.js';
import type { Authorizer } from '../../../request/authorizer.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import { federationRoleTable } from '../../global/federation/table.js';
import { aclAuthorizer, nobody } from './authorizer.js';
import { emptyToken, managementPolicy } from './built-in.js';
import { tokenTable } from './table.js';
import { tokenCreate } from './write-endpoints.js';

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
  const policies = [{ id: managementPolicy.id, name: '' }, ...early.policies];
  transaction.table(tokenTable).put({ ...nobody, policies });
  const { state } = transaction.commit();
  const options = { datacenter: 'dc2', defaultPolicy: 'deny' } as const;
  const isSetupSecret = (secret: string): boolean => secret === 'first';
  return aclAuthorizer({ ...options, isSetupSecret, state: () => state, wallMs: () => 0 });
}

test('no token counts as unknown while the first copy of the global data is incomplete', () => {
  const { permissionsOf } = secondaryUpTo(0);
  expect(permissionsOf('first')({ resource: 'operator', name: '', access: 'write' })).toBe(true);
  expect(() => permissionsOf('other')).toThrow('[NOT_READY]');
  expect(() => permissionsOf('early')).toThrow('[NOT_READY]');
  expect(permissionsOf('root')({ resource: 'key', name: 'a', access: 'read' })).toBe(true);
});

test('the setup token creates only local tokens that have no policies or roles', () => {
  const { state } = new ClosedDatacenter(() => ({ wallMs: () => 0 })).holder;
  const may = secondaryUpTo(0).permissionsOf('first');
  const serviceIdentities = [{ serviceName: 'mesh-gateway', datacenters: [] }];
  const local = { ...emptyToken, isLocal: true, serviceIdentities };
  expect(tokenCreate.rule.authorise(local, state, may)).toBeUndefined();
  const links = [{ id: managementPolicy.id, name: '' }];
  for (const change of [{ isLocal: false }, { policies: links }, { roles: links }]) {
    const token = { ...local, ...change };
    expect(() => tokenCreate.rule.authorise(token, state, may)).toThrow('[NOT_READY]');
  }
});

test('the setup token has no rights of its own once the copy is complete', () => {
  expect(() => secondaryUpTo(7).permissionsOf('first')).toThrow('ACL not found');
  expect(secondaryUpTo(7).permissionsOf('early').bearer?.accessorId).toBe('e');
});

test('callers without a token keep the rules of their policies while one is missing', () => {
  expect(secondaryUpTo(0).permissionsOf('')({ resource: 'key', name: 'a', access: 'read' })).toBe(
    true,
  );
});

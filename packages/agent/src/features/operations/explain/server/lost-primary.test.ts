import { emptyRoleState, type RoleState } from '@konsul/replicator/core';
import { expect, test } from 'vitest';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { emptyState } from '../../../../store/state.js';
import { StateTransaction } from '../../../../store/state-transaction.js';
import { federationRoleTable } from '../../../global/federation/table.js';
import { stateSchema } from '../../../state-machine.js';
import type { Cause } from '../causes.js';
import { lostPrimaryCause } from './lost-primary.js';

interface View {
  readonly reached?: readonly string[];
  /** The datacenters of which the caller may not learn. */
  readonly hidden?: readonly string[];
  readonly group?: { readonly id: string };
}

/** The cause at `a`, one of the four secondaries of `hub`. */
function causeWith({ reached = [], hidden = [], group }: View): Cause {
  const transaction = new StateTransaction(emptyState(stateSchema), 1);
  const record = { primary: 'hub', members: ['hub', 'a', 'b', 'c', 'd'], group };
  transaction.table(federationRoleTable).put({ ...emptyRoleState, record } as unknown as RoleState);
  const server = {
    context: { config: { datacenter: 'a' } },
    holder: { state: transaction.commit().state },
    use: () => ({
      reach: { pathsTo: (name: string) => (reached.includes(name) ? [[name]] : []) },
      mayLearn: (_: string, name: string) => !hidden.includes(name),
    }),
  } as unknown as ServerParts;
  return lostPrimaryCause(server, 'hub', 'far');
}

test('a promotion is advised only with routes to most secondaries, or with automatic failover', () => {
  expect(causeWith({ reached: ['b', 'c'] }).cause).toBe('primary-unreachable');
  expect(causeWith({ reached: ['b'] }).cause).toBe('federation-unreachable');
  expect(causeWith({ reached: ['b', 'hub'] }).cause).toBe('federation-unreachable');
  expect(causeWith({ group: { id: 'g' } }).cause).toBe('primary-unreachable');
});

test.each<[string, View]>([
  ['hub', { reached: ['b', 'c'] }],
  ['hub', {}],
  ['d', {}],
])('a caller learns nothing of the hidden datacenter %s, with %j', (name, view) => {
  const { subject, evidence } = causeWith({ ...view, hidden: [name] });
  expect(subject).not.toBe(name);
  expect(evidence).toEqual(['an agent of a tells more']);
});

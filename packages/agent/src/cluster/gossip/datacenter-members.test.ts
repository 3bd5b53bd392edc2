import type { Serf } from '@konsul/serf';
import { expect, test, vi } from 'vitest';
import { clientMember } from '../../../test/support/pool-members.js';
import { reportingOf } from '../../features/operations/conditions/server/condition-server.js';
import { livingRoleOf } from '../../features/operations/usage-metrics/server/usage-metrics-server.js';
import { DatacenterMembers } from './datacenter-members.js';
import type { PoolMember } from './pool-member.js';

function createPool() {
  const byName = new Map<string, PoolMember>();
  let listener = (_events: unknown): void => undefined;
  const members = vi.fn(() => [...byName.values()]);
  const on = (_name: string, given: typeof listener) => {
    listener = given;
  };
  const set = (name: string, status: PoolMember['status'] | 'reaped') => {
    if (status === 'reaped') byName.delete(name);
    else byName.set(name, clientMember(name, { status }));
    listener([{ members: [{ name }] }]);
  };
  const pool = { on, members, member: (name: string) => byName.get(name) } as unknown as Serf;
  return { pool, members, set };
}

const statusOf = ({ status }: PoolMember): string => status;

test('an index follows a client from one segment to another, without a walk', () => {
  const [a, b] = [createPool(), createPool()];
  a.set('early', 'alive');
  const members = new DatacenterMembers([a.pool, b.pool]);
  members.index(statusOf);
  a.members.mockClear();
  const names = () => ['alive', 'failed'].map((key) => [...members.namesWith(statusOf, key)]);
  a.set('mover', 'failed');
  expect(names()).toEqual([['early'], ['mover']]);
  b.set('mover', 'alive');
  a.set('mover', 'reaped');
  expect(names()).toEqual([['early', 'mover'], []]);
  b.set('mover', 'reaped');
  expect(names()).toEqual([['early'], []]);
  expect(a.members).not.toHaveBeenCalled();
});

test('a name is found in any letter case', () => {
  const { pool, set } = createPool();
  const members = new DatacenterMembers([pool]);
  for (const name of ['web', 'Db']) set(name, 'alive');
  const found = ['WEB', 'dB', 'db', 'none'].map((name) => members.find(name)?.name);
  expect(found).toEqual(['web', 'Db', 'Db', undefined]);
});

test.each([
  ['client', livingRoleOf, {}],
  ['announcing', reportingOf, { failing: 'denied' }],
])('a leaving member keeps the key %s, since no event tells that it stays', (key, keyOf, tags) => {
  const statuses = ['alive', 'leaving', 'left', 'failed'] as const;
  const keys = statuses.map((status) => keyOf({ ...clientMember('c', { status }), tags }));
  expect(keys).toEqual([key, key, undefined, undefined]);
});

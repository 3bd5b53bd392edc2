import { emptyRoleState } from '@konsul/replicator/core';
import { systemClock } from '@konsul/runtime';
import { expect, test, vi } from 'vitest';
import { PrimaryChecks } from './primary-checks.js';

test.each([
  { name: "the primary's ordinary write", durability: 'never', sent: [] },
  { name: "a secondary's write", durability: 'never', from: 'dc2', sent: [['dc2']] },
  { name: 'a durable write', durability: 'always', from: 'dc2', sent: [[]] },
  { name: 'a write with durable_writes', durability: 'never', durableWrites: true, sent: [[]] },
  { name: 'a revocation', durability: 'with-elections', sent: [[]] },
  { name: 'a consistent read', durability: 'always', from: 'dc2', isRead: true, sent: [['dc2']] },
])('$name ends the batch only for those that need it', async (scene) => {
  const { durability, from, durableWrites, isRead, sent } = scene;
  const store = { state: emptyRoleState };
  const sendBatch = vi.fn();
  const replicator = { refusalOf() {}, hasLease: () => true, whenDurable: async () => true };
  const checks = new PrimaryChecks({
    config: { globalData: { durableWrites } } as never,
    clock: systemClock,
    store,
    replicator: () => replicator as never,
    sendBatch,
  });
  const write = async () => {
    if (isRead !== true) store.state = { ...store.state, line: [] };
    return { refusal: '', run: 'r', index: 1 };
  };
  await checks.around(write, durability, undefined, from);
  expect(sendBatch.mock.calls).toEqual(sent);
});

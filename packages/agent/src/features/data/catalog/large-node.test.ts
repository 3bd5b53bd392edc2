import { TreeTransaction } from '@konsul/runtime/tree';
import { expect, test, vi } from 'vitest';
import { type Command, encodeCommand } from '../../../../test/support/commands.js';
import { checkWith, serviceWith } from '../../../../test/support/definitions.js';
import { StateLog } from '../../../../test/support/state-log.js';
import { type State, treeOf } from '../../../store/state.js';
import { applyCommandInSteps } from '../../state-machine.js';
import { noRecord } from '../transactions/messages.js';
import type { NodeDefinition } from './model.js';
import { serviceIndexTable, serviceTable } from './table.js';

const COUNT = 500;
/**
 * The most puts and deletes in the state's trees that one step of applying a log entry may
 * make.
 */
const CHANGES_PER_STEP = 64;

const node: NodeDefinition = {
  node: 'a',
  id: '00000000-0000-4000-8000-00000000000a',
  address: '10.0.0.1',
  datacenter: '',
  taggedAddresses: {},
  meta: {},
};

/** The log of a datacenter with one node that has very many services. */
function largeNode(): StateLog {
  const log = new StateLog();
  for (let at = 0; at < COUNT; at += 1) {
    const service = serviceWith({ id: `web-${at}`, service: `web-${at % 100}` });
    const checks = [checkWith({ node: 'a', checkId: `check-${at}`, serviceId: `web-${at}` })];
    log.apply({ type: 'register', node, skipNodeUpdate: false, service, checks });
  }
  return log;
}

const removeNode: Command = {
  type: 'txn',
  datacenter: 'dc1',
  operations: [
    {
      ...noRecord,
      verb: 'delete',
      node: { ...node, createIndex: 0, modifyIndex: 0 },
      sessionId: undefined,
    },
  ],
};
const removal = {
  type: 'deregister',
  node: 'a',
  serviceId: '',
  checkId: '',
  datacenter: '',
} as const;
const register = { type: 'register', node, skipNodeUpdate: false, checks: [] } as const;

test.each<[string, Command]>([
  ['is removed', removal],
  ['is removed in a transaction', removeNode],
  ['changes its address', { ...register, node: { ...node, address: '10.0.0.2' } }],
  ['gets another name', { ...register, node: { ...node, node: 'b' } }],
  ['gets a check of its own', { ...register, checks: [checkWith({ node: 'a', checkId: 'disk' })] }],
])('no step of an entry takes long when a node with very many services %s', (_name, command) => {
  const log = largeNode();
  const changes = [
    vi.spyOn(TreeTransaction.prototype, 'put'),
    vi.spyOn(TreeTransaction.prototype, 'delete'),
  ];
  const countChanges = (): number => changes.reduce((sum, { mock }) => sum + mock.calls.length, 0);
  const steps = applyCommandInSteps(log.state, encodeCommand(command), COUNT + 1);
  const counts: number[] = [];
  for (let isDone = false; !isDone;) {
    const before = countChanges();
    isDone = steps.next().done === true;
    counts.push(countChanges() - before);
  }
  for (const spy of changes) spy.mockRestore();
  expect(counts.reduce((sum, count) => sum + count)).toBeGreaterThanOrEqual(100);
  expect(Math.max(...counts)).toBeLessThanOrEqual(CHANGES_PER_STEP);
});

test('nothing is left of a removed node', () => {
  const log = largeNode();
  log.apply(removal);
  expect(treeOf(log.state, serviceTable).size).toBe(0);
  expect(treeOf(log.state, serviceIndexTable).size).toBe(0);
});

test('a service that is registered while its node is renamed stays', () => {
  const idsOf = (state: State): string[] =>
    Array.from(treeOf(state, serviceTable).entries(), ({ value }) => `${value.node} ${value.id}`);
  for (const name of ['A', 'b']) {
    const log = largeNode();
    const service = serviceWith({ id: 'web-1', service: 'web-1' });
    log.apply({ ...register, node: { ...node, node: name }, service });
    expect(idsOf(log.state)).toEqual([`${name} web-1`]);
  }
});

import { expect, test } from 'vitest';
import type { Command } from '../../../../test/support/commands.js';
import { serviceWith } from '../../../../test/support/definitions.js';
import { InstanceLog } from '../../../../test/support/instance-log.js';
import { treeOf } from '../../../store/state.js';
import { nodeTable } from '../catalog/table.js';
import { deregistrationDemands } from '../catalog/write-rights.js';

const ADDRESS = '10.7.0.1';
const NODE = 'agentless-10-7-0-1';
const AGENT_ID = '11111111-1111-4111-8111-111111111111';
const refused = { type: 'failure', code: 'NODE_CONFLICT' };

function registration(node: string, id = ''): Command {
  return {
    type: 'register',
    node: { node, id, address: '10.9.0.1', datacenter: 'dc1', taggedAddresses: {}, meta: {} },
    service: serviceWith({ service: 'db' }),
    skipNodeUpdate: false,
    checks: [],
  };
}

function deregistration(part: { serviceId?: string; checkId?: string }) {
  const whole = { node: NODE.toUpperCase(), serviceId: '', checkId: '', datacenter: '' };
  return { type: 'deregister', ...whole, ...part } as const;
}

test('a node goes with its last listed instance, and a replacement in one entry keeps it', async () => {
  const log = new InstanceLog();
  const checks = [{ id: 'beat', ttlMs: 1000 }];
  await log.register({ address: ADDRESS, id: 'first', checks });
  await log.register({ address: ADDRESS, id: 'second', checks });
  expect(log.listed).toEqual([`second@${ADDRESS}`]);
  log.hide(log.at(ADDRESS, 'second'));
  expect([treeOf(log.state, nodeTable).size, log.instances.length]).toEqual([0, 1]);
});

test.each([{}, { serviceId: 'WEB' }])(
  'a deregistration of %o through the catalog is final, also for a hidden instance',
  async (part) => {
    for (const isHidden of [false, true]) {
      const log = new InstanceLog();
      await log.register({ address: ADDRESS });
      if (isHidden) log.hide(log.at(ADDRESS));
      log.apply(deregistration(part));
      expect([log.instances, treeOf(log.state, nodeTable).size]).toEqual([[], 0]);
    }
  },
);

test.each([{ serviceId: 'web' }, { checkId: 'service:web' }])(
  'the permission on a hidden service allows the deregistration of %o',
  async (part) => {
    const log = new InstanceLog();
    await log.register({ address: ADDRESS });
    log.hide(log.at(ADDRESS));
    const [first] = deregistrationDemands(log.state, deregistration(part));
    expect(first).toMatchObject({ resource: 'service', name: 'web', access: 'write' });
  },
);

test('no other writer gets the node of an instance, even of a hidden one', async () => {
  const log = new InstanceLog();
  await log.register({ address: ADDRESS });
  expect(log.apply(registration(NODE))).toMatchObject(refused);
  log.hide(log.at(ADDRESS));
  expect(log.apply(registration(NODE.toUpperCase(), AGENT_ID))).toMatchObject(refused);
});

test('names are reserved from the first registration on, except against agents', async () => {
  const log = new InstanceLog();
  log.apply(registration(NODE));
  await log.register({ address: '10.7.0.9' });
  expect(log.apply(registration(NODE))).not.toMatchObject(refused);
  expect(log.apply(registration('agentless-10-7-0-2'))).toMatchObject(refused);
  expect(log.apply(registration('agentless-10-7-0-2', AGENT_ID))).not.toMatchObject(refused);
  for (const address of [ADDRESS, '10.7.0.2']) {
    await expect(log.register({ address })).rejects.toThrow('which another node has');
  }
  expect(log.listed).toEqual(['db@', 'db@', 'web@10.7.0.9']);
});

test("the catalog's own commands leave no trace in the feature's tables", () => {
  const log = new InstanceLog();
  log.apply(registration(NODE));
  for (const part of [{ checkId: 'a' }, { serviceId: 'db' }, {}]) log.apply(deregistration(part));
  const tables = Object.keys({ ...log.state.trees, ...log.state.tableIndexes });
  expect(tables.filter((name) => name.startsWith('agentless'))).toEqual([]);
});

import { expect, test, vi } from 'vitest';
import { serviceWith } from '../../../../test/support/definitions.js';
import { StateLog } from '../../../../test/support/state-log.js';
import { tableKey } from '../../../store/byte-string.js';
import { treeOf } from '../../../store/state.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import { meshInstancesOf } from './mesh-instances.js';
import { ensureService } from './services.js';
import { serviceTable } from './table.js';

test('the index of mesh instances costs one walk for each change of them, however many ask', () => {
  const log = new StateLog();
  const bare = { id: '', address: '10.0.0.1', datacenter: 'dc1', taggedAddresses: {}, meta: {} };
  const register = (node: string, name: string): void => {
    const service = serviceWith({ id: name, service: name, isConnectNative: true });
    log.apply({
      type: 'register',
      node: { ...bare, node },
      skipNodeUpdate: false,
      service,
      checks: [],
    });
  };
  register('a', 'web');
  register('b', 'db');
  const [first] = treeOf(log.state, serviceTable, 'connect').entries(tableKey('web'));
  const get = vi.fn(() => 'web');
  Object.defineProperty(first?.value, 'service', { get });
  const walkCount = (): number => {
    get.mockClear();
    for (let count = 0; count < 5; count += 1) {
      expect(meshInstancesOf(log.state, { service: 'web' }, ignoredWatches).index).toBe(log.index);
    }
    return get.mock.calls.length;
  };
  expect(walkCount()).toBe(1);
  register('c', 'db');
  expect(walkCount()).toBe(0);
  register('d', 'web');
  expect(walkCount()).toBe(1);
});

test('a proxy that an import replaces with a lower index and another name is watched', () => {
  const log = new StateLog();
  const node = {
    node: 'n',
    id: '',
    address: '10.0.0.1',
    datacenter: '',
    taggedAddresses: {},
    meta: {},
  };
  const proxyOf = (id: string, service: string) =>
    serviceWith({
      id,
      service,
      kind: 'connect-proxy',
      port: 1,
      proxy: { destinationServiceName: 'web', destinationServiceId: '', settings: '' },
    });
  for (const service of [
    proxyOf('b', 'old'),
    serviceWith({ service: 'other' }),
    proxyOf('a', 'first'),
  ]) {
    log.apply({ type: 'register', node, skipNodeUpdate: false, service, checks: [] });
  }
  const watchedNames = (): string[] => {
    const keys: string[] = [];
    meshInstancesOf(
      log.state,
      { service: 'web' },
      { ...ignoredWatches, addKey: (_, key) => keys.push(key) },
    );
    return keys;
  };
  expect(watchedNames()).toEqual([tableKey('first'), tableKey('old')]);
  const transaction = new StateTransaction(log.state, log.index + 1);
  ensureService(transaction, 'n', proxyOf('b', 'new'));
  const rows = transaction.table(serviceTable);
  rows.put({ ...rows.get(tableKey('n', 'b'))!, modifyIndex: log.index - 1 });
  log.state = transaction.commit().state;
  expect(watchedNames()).toEqual([tableKey('first'), tableKey('new')]);
});

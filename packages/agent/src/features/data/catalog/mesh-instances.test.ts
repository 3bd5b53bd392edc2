import { expect, test, vi } from 'vitest';
import { serviceWith } from '../../../../test/support/definitions.js';
import { StateLog } from '../../../../test/support/state-log.js';
import { tableKey } from '../../../store/byte-string.js';
import { treeOf } from '../../../store/state.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import { meshInstancesOf } from './mesh-instances.js';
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

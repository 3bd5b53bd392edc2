import { expect, test } from 'vitest';
import { encodeCommand } from '../../../../../test/support/commands.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { stateSchema } from '../../../state-machine.js';
import { FederationStore } from './federation-store.js';

test('the digests learn of every global key that is deleted with its prefix', () => {
  const holder = new StateHolder(stateSchema);
  const store = new FederationStore({
    datacenter: 'dc1',
    holder,
    clock: { wallMs: () => 0 },
    propose: () => Promise.reject(new Error('nothing is proposed')),
  });
  for (const [at, key] of ['global/a', 'global/b', 'own'].entries()) {
    const command = { type: 'kv-set', key, value: new Uint8Array(1), flags: 0n } as const;
    holder.apply(encodeCommand(command), at + 1);
  }
  const heard: string[] = [];
  store.watch((keys, many = []) => heard.push(...keys, ...many));
  holder.apply(encodeCommand({ type: 'kv-delete-tree', prefix: '' }), 10);
  expect(heard).toEqual(['global/a', 'global/b']);
});

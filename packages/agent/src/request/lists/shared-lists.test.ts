import { systemClock } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { encodeCommand } from '../../../test/support/commands.js';
import { isCollected } from '../../../test/support/is-collected.js';
import { kvList } from '../../features/data/kv/endpoints.js';
import { stateSchema } from '../../features/state-machine.js';
import { StateHolder } from '../../store/state-holder.js';
import { Call } from '../call.js';
import { Crowd } from '../crowd.js';
import type { SharedEndpoint } from '../endpoint.js';
import type { ServerRole } from '../server-role.js';
import { Turns } from '../turns.js';
import { SharedLists } from './shared-lists.js';

test('a server keeps no more lists than fit, and no former state for them', async () => {
  const holder = new StateHolder(stateSchema);
  const put = (key: string): void => {
    const command = { type: 'kv-set', key, value: new Uint8Array(100_000), flags: 0n } as const;
    holder.apply(encodeCommand(command), holder.appliedIndex + 1);
  };
  const options = { turns: new Turns(), partWeightMax: 1000 };
  const role = holder as unknown as ServerRole;
  const lists = new SharedLists(role, new Crowd(systemClock), options, 500_000);
  const endpoint = kvList as SharedEndpoint;
  const callOf = (prefix: string): Call => Call.ofRequest(endpoint, { prefix, separator: '' }, {});
  for (const key of 'abcd') {
    put(key);
    await lists.present(endpoint, callOf(key));
  }
  const former = new WeakRef(holder.state.trees);
  put('other');
  expect(await isCollected(former)).toBe(true);
  expect([...'abcd'].filter((key) => lists.isLong(callOf(key)))).toEqual(['c', 'd']);
  expect(holder.waiterCount).toBe(2);
});

import { expect, test } from 'vitest';
import { instanceAt } from '../../../../test/support/instance-leader.js';
import { stateWith } from '../../../../test/support/instance-state.js';
import { hiddenCauses } from './explain-agentless.js';

test('a hidden instance is explained only to a reader of its node and its service', () => {
  const hidden = { atWallMs: 0, isBySetting: false };
  const state = stateWith({ ...instanceAt(1, { ttlMs: 1000 }), hidden });
  const causesWithout = (denied: string): unknown =>
    hiddenCauses(state, 'web', ({ resource }) => resource !== denied);
  expect(causesWithout('key')).toMatchObject([{ cause: 'instance-delisted' }]);
  expect([causesWithout('node'), causesWithout('service')]).toEqual([[], []]);
});

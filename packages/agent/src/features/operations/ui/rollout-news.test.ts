import { expect, test } from 'vitest';
import type { RolloutState } from '../../governance/rollouts/model.js';
import { rolloutNews } from './rollout-news.js';

function rollout(state: RolloutState, endedAtMs: number, ...keys: string[]) {
  return { state, endedAtMs, changes: keys.map((key) => ({ key })) };
}

const halted = rollout('halted', 1000, 'a', 'b');

test('rollouts under way are news, and halted ones for an hour', () => {
  const open = rollout('open', 0, 'c');
  expect(rolloutNews([open, halted, rollout('aborted', 1000, 'd')], 2000)).toEqual([open, halted]);
  expect(rolloutNews([open, halted], 3_601_000)).toEqual([open]);
});

test('a halt is no news once later rollouts have changed all its items', () => {
  const [first, second] = [rollout('done', 1500, 'a'), rollout('done', 1600, 'b')];
  expect(rolloutNews([halted, first, second], 2000)).toEqual([]);
  expect(rolloutNews([halted, first], 2000)).toEqual([halted]);
  expect(rolloutNews([halted, rollout('done', 500, 'a', 'b')], 2000)).toEqual([halted]);
  expect(rolloutNews([halted, rollout('reverted', 1500, 'a', 'b')], 2000)).toEqual([halted]);
});

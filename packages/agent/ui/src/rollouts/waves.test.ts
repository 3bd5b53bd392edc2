import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { durationOf } from './rollout-answer';
import { stateOfWave } from './waves';

function statesOf(State: api.RolloutState, Wave: number): readonly string[] {
  return [1, 2, 3].map((number) => stateOfWave({ State, Wave }, number).join(': '));
}

test('the waves show how far a rollout has come, and where it was halted', () => {
  expect(statesOf('open', 2)).toEqual(['good: passed', 'good: has the new values', 'quiet: waits']);
  expect(statesOf('halted', 2)).toEqual([
    'quiet: rolled back',
    'bad: rolled back',
    'quiet: never opened',
  ]);
  expect(statesOf('aborted', 1)[0]).toBe('quiet: rolled back');
});

test('durations are short', () => {
  const texts = ['1h0m0s', '10m0s', '1m30.25s', '0s', '20s'];
  expect(texts.map(durationOf)).toEqual(['1h', '10m', '1m30s', '0s', '20s']);
});

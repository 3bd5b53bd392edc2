import { expect, test } from 'vitest';
import { stateOfWave } from './waves';

function statesOf(State: string, Wave: number): readonly string[] {
  return [1, 2, 3].map((number) => stateOfWave({ State, Wave }, number).join(': '));
}

test('the waves show how far a rollout has come, and where it was halted', () => {
  expect(statesOf('open', 2)).toEqual(['good: passed', 'good: has the new values', 'quiet: waits']);
  expect(statesOf('halted', 2)).toEqual([
    'quiet: taken back',
    'bad: taken back',
    'quiet: never opened',
  ]);
  expect(statesOf('aborted', 1)[0]).toBe('quiet: taken back');
});

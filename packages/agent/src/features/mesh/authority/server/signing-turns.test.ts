import { expect, test } from 'vitest';
import { SigningTurns } from './signing-turns.js';

/**
 * Starts four tasks, of which at most `countMax` may run at once, and ends them one by one.
 * @returns the number of running tasks just before each end.
 */
async function runFour(countMax: number): Promise<readonly number[]> {
  const turns = new SigningTurns();
  const ends: (() => void)[] = [];
  let runningCount = 0;
  const done = [1, 2, 3, 4].map((value) =>
    turns.run(countMax, async () => {
      runningCount += 1;
      await new Promise<void>((resolve) => ends.push(resolve));
      runningCount -= 1;
      return value;
    }),
  );
  const counts: number[] = [];
  for (const [at, each] of done.entries()) {
    counts.push(runningCount);
    ends[at]?.();
    expect(await each).toBe(at + 1);
  }
  return counts;
}

test('certificates beyond the allowed number wait until another one is signed', async () => {
  expect(await runFour(2)).toEqual([2, 2, 2, 1]);
  expect(await runFour(0)).toEqual([4, 3, 2, 1]);
});

test('a task that fails makes room for the next one', async () => {
  const turns = new SigningTurns();
  await expect(turns.run(1, () => Promise.reject(new Error('no key')))).rejects.toThrow('no key');
  expect(await turns.run(1, () => Promise.resolve('signed'))).toBe('signed');
});

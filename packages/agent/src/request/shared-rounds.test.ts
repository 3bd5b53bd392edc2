import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { SharedRounds } from './shared-rounds.js';

test('callers share the next round, and never one that has begun', async () => {
  const clock = new VirtualClock();
  const rounds = new SharedRounds(clock, async () => clock.nowMs());
  const joined = [rounds.join(20), rounds.join(20)];
  clock.advanceBy(19);
  joined.push(rounds.join(20));
  clock.advanceBy(1);
  joined.push(rounds.join(20));
  clock.advanceBy(100);
  joined.push(rounds.join(20));
  expect(await Promise.all(joined)).toEqual([0, 20, 20, 40, 120]);
});

test('a gap below a millisecond delays nobody', async () => {
  const clock = new VirtualClock();
  const rounds = new SharedRounds(clock, async () => clock.nowMs());
  expect(await Promise.all([rounds.join(0.9), rounds.join(0.9)])).toEqual([0, 0]);
});

test('a failed round fails its own callers only', async () => {
  const clock = new VirtualClock();
  const rounds = new SharedRounds(clock, async () => {
    if (clock.nowMs() === 5) throw new Error('no quorum');
  });
  const joined = [rounds.join(5), rounds.join(5), rounds.join(5)];
  clock.advanceBy(5);
  joined.push(rounds.join(5));
  clock.advanceBy(5);
  const outcomes = (await Promise.allSettled(joined)).map(({ status }) => status);
  expect(outcomes).toEqual(['fulfilled', 'rejected', 'rejected', 'fulfilled']);
});

import { expect, it } from 'vitest';
import { paceOf } from './pace.js';

it('continues at once until the turn has lasted long enough, and then in the next turn', async () => {
  const turns: (() => void)[] = [];
  const clock = { nowMs: () => 0, defer: (callback: () => void) => void turns.push(callback) };
  const pace = paceOf(clock, { bytesMax: 10, itemsMax: 2 });
  let count = 0;
  const work = (async () => {
    for (const bytes of [1, 1, 10, 1]) {
      count += 1;
      await pace.spend(bytes);
    }
  })();
  const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
  await settled();
  const counts: number[] = [];
  for (let turn = turns.shift(); turn !== undefined; turn = turns.shift()) {
    counts.push(count);
    turn();
    await settled();
  }
  await work;
  expect([counts, count]).toEqual([[2, 3], 4]);
});

it('gives several pieces of work together one slice in each turn', async () => {
  const turns: (() => void)[] = [];
  const clock = { nowMs: () => 0, defer: (callback: () => void) => void turns.push(callback) };
  let sliceCount = 0;
  const work = async (): Promise<void> => {
    const pace = paceOf(clock, { itemsMax: 1 });
    for (let item = 0; item < 3; item += 1) {
      await pace.spend();
      sliceCount += 1;
    }
  };
  const all = Promise.all(Array.from({ length: 10 }, work));
  const slicesByTurn: number[] = [];
  while (turns.length > 0) {
    sliceCount = 0;
    for (const callback of turns.splice(0)) callback();
    await new Promise(setImmediate);
    slicesByTurn.push(sliceCount);
  }
  await all;
  expect(slicesByTurn).toEqual(Array(30).fill(1));
});

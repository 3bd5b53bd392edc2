import { beforeEach, expect, it } from 'vitest';
import type { Item } from '../core/index.js';
import { IndexUpdater } from './index-updater.js';
import { MemoryStore } from './memory-store.js';

const COUNT = 10_000;

let turns: (() => void)[];
let readCount: number;
let readBytes: number;
let mostBytes: number;
let items: Map<string, Item>;
let completions: number;
let indexUpdater: IndexUpdater;

const itemOf = (key: string, index: number): Item => ({
  key,
  kind: 0,
  version: { run: 'a', index },
  value: new Uint8Array(1),
});

beforeEach(() => {
  turns = [];
  readCount = 0;
  readBytes = 0;
  mostBytes = 0;
  completions = 0;
  items = new Map(Array.from({ length: COUNT }, (_, at) => [`${at}`, itemOf(`${at}`, at)]));
  const store = Object.assign(new MemoryStore('dc1'), {
    items: () => [...items.values()],
    get(key: string): Item | undefined {
      readCount += 1;
      const item = items.get(key);
      readBytes += item?.value?.length ?? 0;
      return item;
    },
  });
  const clock = {
    nowMs: () => 0,
    wallMs: () => 0,
    schedule: () => () => undefined,
    defer: (callback: () => void) => void turns.push(callback),
  };
  indexUpdater = new IndexUpdater({
    store,
    clock,
    onComplete: () => {
      completions += 1;
    },
    onFault: (error) => {
      throw error;
    },
  });
});

/**
 * Runs the pending turns of the event loop.
 *
 * @returns the maximum number of items that one turn has read.
 */
function runTurns(between: () => void = () => undefined): number {
  let most = 0;
  for (let turn = turns.shift(); turn !== undefined; turn = turns.shift()) {
    readCount = 0;
    readBytes = 0;
    turn();
    mostBytes = Math.max(mostBytes, readBytes);
    most = Math.max(most, readCount);
    between();
  }
  return most;
}

it('reads any number of items in parts, together with the changes that happen meanwhile', () => {
  indexUpdater.rebuild();
  expect(indexUpdater.index.isComplete).toBe(false);
  let changeCount = 0;
  const most = runTurns(() => {
    changeCount += 1;
    items.set('9999', itemOf('9999', COUNT + changeCount));
    items.delete('9998');
    indexUpdater.take(['9998', '9999']);
  });
  expect(most).toBeLessThanOrEqual(1_000);
  expect([indexUpdater.index.isComplete, completions]).toEqual([true, 1]);
  expect(indexUpdater.index.size).toBe(COUNT - 1);
  const line = [{ run: 'a', start: 0, end: 0, cuts: 0, epoch: 1, primary: 'dc1' }];
  const [newest] = indexUpdater.index.changesAfter(line, { run: 'a', index: COUNT });
  expect(newest).toMatchObject({ key: '9999', index: COUNT + changeCount });
});

it('is complete at once after a small change, and after a large one only when all of it was read', () => {
  indexUpdater.take(['1', '2']);
  expect([indexUpdater.index.isComplete, indexUpdater.index.size]).toEqual([true, 2]);
  indexUpdater.take([], items.keys());
  expect(indexUpdater.index.isComplete).toBe(false);
  expect(runTurns()).toBeLessThanOrEqual(1_000);
  expect([indexUpdater.index.isComplete, indexUpdater.index.size]).toEqual([true, COUNT]);
});

it('reads at most a megabyte in each turn, both after a rebuild and after a commit', () => {
  for (let at = 0; at < 40; at += 1) {
    items.set(`${at}`, { ...itemOf(`${at}`, at), value: new Uint8Array(524_288) });
  }
  const large = [...items.keys()].slice(0, 40);
  indexUpdater.rebuild();
  expect(runTurns()).toBeLessThanOrEqual(1_000);
  expect(mostBytes).toBe(1_048_576);
  readBytes = 0;
  indexUpdater.take(large);
  expect([indexUpdater.index.isComplete, readBytes]).toEqual([false, 1_048_576]);
  runTurns();
  expect([indexUpdater.index.isComplete, mostBytes]).toEqual([true, 1_048_576]);
});

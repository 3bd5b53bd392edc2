import { VirtualClock } from '@konsul/simulation';
import { beforeEach, expect, test } from 'vitest';
import type { Area } from '../table.js';
import { FirstJoins } from './first-joins.js';

const WAIT_MS = 4000;
const area = { id: 'x', peerDatacenter: 'dc2' } as Area;

let clock: VirtualClock;
let appliedIndex: number;
let joins: FirstJoins;

beforeEach(() => {
  clock = new VirtualClock();
  appliedIndex = 0;
  joins = new FirstJoins({
    clock,
    waitMs: WAIT_MS,
    wantedAreas: () => (appliedIndex >= 5 ? [area] : []),
    log: () => ({ appliedIndex, lastIndex: 9 }),
  });
  joins.start();
});

const awaited = (): readonly string[] => ['dc2', 'unknown'].filter((one) => joins.isAwaited(one));

test('every datacenter is awaited until the log is applied, then only the peers of areas', () => {
  expect(awaited()).toEqual(['dc2', 'unknown']);
  appliedIndex = 9;
  expect(awaited()).toEqual(['dc2']);
});

test('a server that finds no leader stops waiting for its log', () => {
  clock.advanceBy(WAIT_MS);
  expect(awaited()).toEqual([]);
});

test('a datacenter whose join has failed is not awaited', () => {
  appliedIndex = 9;
  joins.begin('x');
  expect(awaited()).toEqual(['dc2']);
  joins.fail('x');
  expect(awaited()).toEqual([]);
});

test('a silent datacenter is awaited for a limited time, even if its pool is started again', () => {
  appliedIndex = 9;
  joins.begin('x');
  clock.advanceBy(WAIT_MS);
  joins.begin('x');
  expect(awaited()).toEqual([]);
});

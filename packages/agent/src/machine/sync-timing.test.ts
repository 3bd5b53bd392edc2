import { seededRng } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { createSyncTiming, scaleFactor } from './sync-timing.js';

test.each([
  [0, 1],
  [1, 1],
  [128, 1],
  [129, 2],
  [256, 2],
  [512, 3],
  [8192, 7],
])('a cluster of %i nodes spreads by %i', (nodeCount, factor) => {
  expect(scaleFactor(nodeCount)).toBe(factor);
});

test('10,000 agents spread their probes, and so their syncs after an outage, over 50 s', () => {
  const timing = createSyncTiming({
    rng: seededRng(1),
    clusterSize: () => 10_000,
    outputIntervalMs: 0,
  });
  const delaysMs = Array.from({ length: 10_000 }, () => timing.probeDelayMs());
  expect(delaysMs.filter((ms) => ms < 12_000).length).toBeLessThan(2200);
  expect(Math.max(...delaysMs)).toBeLessThan(52_000);
});

test.each([
  [10, 50],
  [10_000, 50_000],
])('%i agents spread the repetitions of lost updates over %i ms', (size, spanMs) => {
  const options = { rng: seededRng(1), clusterSize: () => size, outputIntervalMs: 0 };
  const timing = createSyncTiming(options);
  const delaysMs = Array.from({ length: 1000 }, () => timing.lostUpdateDelayMs());
  expect(delaysMs.filter((ms) => ms < spanMs / 5).length).toBeLessThan(250);
  expect(Math.max(...delaysMs)).toBeLessThan(spanMs);
});

test.each([
  ['fullSyncDelayMs', 10_000, 540],
  ['fullSyncDelayMs', 100_000, 1860],
  ['fullSyncDelayMs', 2 ** 40, 2100],
  ['recheckDelayMs', 100, 3],
  ['recheckDelayMs', 100_000, 1000],
  ['serverAppearedDelayMs', 100_000, 33],
  ['restoredDelayMs', 100_000, 200],
] as const)('%s of %i agents is spread over up to %i s', (name, size, seconds) => {
  const options = { rng: seededRng(1), clusterSize: () => size, outputIntervalMs: 0 };
  const longestMs = Math.max(...Array.from({ length: 1000 }, createSyncTiming(options)[name]));
  expect(longestMs / 1000 / seconds).toBeCloseTo(0.995, 2);
});

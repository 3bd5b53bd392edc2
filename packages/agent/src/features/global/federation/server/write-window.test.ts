import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { WriteWindow } from './write-window.js';

const BYTES = 100_000;

function openWindow() {
  const clock = new VirtualClock();
  return { clock, window: new WriteWindow(clock) };
}

test('an empty window takes a write of any size, and then no further one', () => {
  const { window } = openWindow();
  expect(window.tryEnter(10 * BYTES)).toBeDefined();
  expect(window.tryEnter(1)).toBeUndefined();
});

test('writes enter in the order of their arrival', async () => {
  const { window } = openWindow();
  const release = window.tryEnter(BYTES);
  const second = window.enter(BYTES, 1000);
  expect(window.tryEnter(1)).toBeUndefined();
  release?.(false);
  expect(await second).toBeDefined();
});

test('a write that gives up leaves its place to the next', async () => {
  const { clock, window } = openWindow();
  window.tryEnter(BYTES);
  const [large, small] = [window.enter(BYTES, 1000), window.enter(1, 5000)];
  clock.advanceBy(1000);
  expect(await large).toBeUndefined();
  expect(await small).toBeDefined();
});

test('the window grows with the bytes that a majority takes, and shrinks after a pause', () => {
  const { clock, window } = openWindow();
  const roundSize = (): number => {
    const releases = Array.from({ length: 100 }, () => window.tryEnter(BYTES) ?? []).flat();
    for (const release of releases) release(true);
    return releases.length;
  };
  expect(Array.from({ length: 6 }, roundSize)).toEqual([1, 1, 2, 4, 8, 16]);
  clock.advanceBy(2000);
  expect(roundSize()).toBe(1);
});

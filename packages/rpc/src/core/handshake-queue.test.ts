import { expect, test } from 'vitest';
import { HandshakeQueue } from './handshake-queue.js';

/** A queue at which the dials with the numbers below `count` have arrived at time 0. */
function herd(count: number): HandshakeQueue<number> {
  const queue = new HandshakeQueue<number>();
  for (let dial = 0; dial < count; dial += 1) queue.add(dial, false);
  expect(queue.endTurn(0)).toEqual({ started: [], refused: [] });
  return queue;
}

function startAll(queue: HandshakeQueue<number>, nowMs: number): readonly number[] {
  const started: number[] = [];
  do started.push(...queue.endTurn(nowMs).started);
  while (queue.isTurnWanted);
  return started;
}

test('below capacity, dials start in order without any time passing', () => {
  expect(startAll(herd(3), 0)).toEqual([0, 1, 2]);
});

test('a dial whose caller has left does not start', () => {
  const queue = herd(2);
  queue.remove(0);
  expect(startAll(queue, 0)).toEqual([1]);
});

test('a herd starts two in a turn and sixteen in all, and one more for each that ends', () => {
  const queue = herd(100);
  expect(queue.endTurn(0).started).toEqual([0, 1]);
  expect(startAll(queue, 0)).toHaveLength(14);
  queue.remove(3);
  expect(startAll(queue, 0)).toEqual([16]);
});

test('stalled handshakes lose their places', () => {
  const queue = herd(17);
  startAll(queue, 0);
  expect(queue.deadlineMs).toBe(200);
  expect(startAll(queue, 200)).toEqual([16]);
  expect(queue.deadlineMs).toBeUndefined();
});

test('a preferred dial passes a herd that holds all places', () => {
  const queue = herd(100);
  startAll(queue, 0);
  queue.add(-1, true);
  expect(startAll(queue, 0)).toEqual([-1]);
});

test('the newest go first when the wait has become long', () => {
  const queue = herd(100);
  queue.remove(99);
  expect(queue.endTurn(1000).started).toEqual([98, 97]);
});

test('dials are refused before their callers give up, and the oldest when too many wait', () => {
  expect(herd(2).endTurn(5000)).toEqual({ started: [], refused: [0, 1] });
  expect(herd(8193).endTurn(0).refused).toEqual([0]);
});

test('no dial is refused just below the limits, and a later one starts after a refused herd', () => {
  const queue = herd(8192);
  expect(queue.endTurn(4999).refused).toEqual([]);
  expect(queue.endTurn(5200).refused).toHaveLength(8190);
  queue.add(9000, false);
  expect(startAll(queue, 5200)).toEqual([9000]);
});

test('accepting goes first, but does not stop the handshakes', () => {
  const queue = herd(100);
  queue.endTurn(0);
  const counts = [10, 20, 30].map((nowMs) => {
    queue.onAccepted();
    return queue.endTurn(nowMs).started.length;
  });
  expect(counts).toEqual([0, 0, 2]);
});

import { getEventListeners } from 'node:events';
import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { blockingQuery } from '../src/calls/blocking-query.js';
import type { Position } from '../src/index.js';

type Step = Position | 'fail' | 'hang';

/** Answers the reads by a script. @returns each read with its time, and what the loop made of it. */
async function play(script: readonly Step[], options: { intervalMs?: number } = {}) {
  const clock = new VirtualClock();
  const startMs = clock.nowMs();
  const ending = new AbortController();
  const reads: { atMs: number; index?: string; hash?: string }[] = [];
  const outcomes: string[] = [];
  const attempts = blockingQuery(
    async ({ index, hash }, signal) => {
      const step = script[reads.length];
      reads.push({ atMs: clock.nowMs() - startMs, ...(index && { index }), ...(hash && { hash }) });
      if (step === 'hang') await new Promise((_, fail) => signal.addEventListener('abort', fail));
      if (typeof step !== 'object') throw new Error('down');
      return { position: step };
    },
    { signal: ending.signal, clock, rng: seededRng(1), ...options },
  );
  const done = (async () => {
    for await (const attempt of attempts) {
      outcomes.push(
        attempt.type === 'error'
          ? (attempt.error as Error).message
          : attempt.isNew
            ? 'new'
            : 'same',
      );
      if (outcomes.length === script.length) ending.abort();
    }
  })();
  while (!ending.signal.aborted) {
    await new Promise((resolve) => setImmediate(resolve));
    clock.runNext();
  }
  await done;
  expect(getEventListeners(ending.signal, 'abort')).toEqual([]);
  expect(clock.nextEventMs()).toBeUndefined();
  return { reads, outcomes };
}

test('each read waits at the last index, also one that went back or has 64 bits', async () => {
  const indexes = ['7', '3', '18446744073709551557', '4'];
  const { reads, outcomes } = await play(indexes.map((index) => ({ index })));
  expect(reads).toEqual([{ atMs: 0 }, ...indexes.slice(0, 3).map((index) => ({ atMs: 0, index }))]);
  expect(outcomes).toEqual(['new', 'new', 'new', 'new']);
});

test('a hash wins over an index', async () => {
  const { reads } = await play([
    { index: '1', hash: 'a' },
    { index: '1', hash: 'b' },
  ]);
  expect(reads[1]).toEqual({ atMs: 0, hash: 'a' });
});

test.each([[{}], [{ index: '0' }], [{ index: '5' }]])(
  '%j that comes at once causes no busy loop',
  async (step) => {
    const { reads } = await play([step, step, step, step]);
    expect((reads[3]?.atMs ?? 0) - (reads[2]?.atMs ?? 0)).toBe(500);
  },
);

test('an interval spaces the reads of data that always changes', async () => {
  const { reads } = await play([{ index: '1' }, { index: '2' }, { index: '3' }], {
    intervalMs: 900,
  });
  expect(reads.map(({ atMs }) => atMs)).toEqual([0, 900, 1800]);
});

test('after a failure the same index counts as new, since the agent may have restarted', async () => {
  const { reads, outcomes } = await play([{ index: '5' }, { index: '5' }, 'fail', { index: '5' }]);
  expect(outcomes).toEqual(['new', 'same', 'down', 'new']);
  expect(reads[3]?.index).toBeUndefined();
});

test('the pauses after failures grow up to ten seconds', async () => {
  const { reads } = await play(Array.from({ length: 12 }, () => 'fail' as const));
  const pauses = reads.slice(1).map(({ atMs }, at) => atMs - (reads[at]?.atMs ?? 0));
  expect(pauses[0]).toBeLessThanOrEqual(500);
  expect(Math.min(...pauses.slice(5))).toBeGreaterThanOrEqual(5000);
  expect(Math.max(...pauses)).toBeLessThanOrEqual(10_000);
});

test('a silent agent is given up after its own wait', async () => {
  const { outcomes } = await play(['hang', { index: '1' }, 'hang']);
  expect(outcomes).toEqual([
    '[UNREACHABLE] no answer within 10 s',
    'new',
    '[UNREACHABLE] no answer within 63 s',
  ]);
});

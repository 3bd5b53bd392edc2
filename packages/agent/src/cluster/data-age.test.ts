import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { beforeEach, expect, it } from 'vitest';
import { DataAge, type DataAgeOptions } from './data-age.js';

let clock: VirtualClock;
let age: DataAge;
let endRead: (() => void) | undefined;

/** Ends the running read, as Raft does once the follower has applied the leader's entries. */
async function catchUp(): Promise<void> {
  endRead?.();
  await new Promise((resolve) => setImmediate(resolve));
}

beforeEach(() => {
  clock = new VirtualClock();
  const raft = {
    // Heartbeats arrive all the time, however far the follower is behind.
    status: () => ({ leaderContactMs: 20 }),
    readIndex: () =>
      new Promise<void>((resolve) => {
        endRead = resolve;
      }),
    on: () => undefined,
  } as unknown as DataAgeOptions['raft'];
  age = new DataAge({ raft, clock, rng: seededRng(1) });
  age.start();
  clock.advanceBy(500);
});

it('is unknown until the server has caught up once', async () => {
  clock.advanceBy(5000);
  expect(age.ms).toBeUndefined();
  await catchUp();
  expect(age.ms).toBe(5000);
});

it('is the time since the last heartbeat while the server keeps up', async () => {
  for (let round = 0; round < 5; round += 1) {
    await catchUp();
    clock.advanceBy(500);
    expect(age.ms).toBe(20);
  }
});

it('grows while the server is behind, in spite of heartbeats', async () => {
  await catchUp();
  clock.advanceBy(11_000);
  expect(age.ms).toBe(11_000);
  await catchUp();
  expect(age.ms, 'the read that ended began long ago').toBe(10_500);
  clock.advanceBy(500);
  await catchUp();
  expect(age.ms).toBe(0);
});

it('grows from the start of a read that a leader in doubt leaves unanswered', async () => {
  await catchUp();
  clock.advanceBy(900);
  expect(age.ms).toBe(400);
});

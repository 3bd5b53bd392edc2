import type { SnapshotMetadata } from '@konsul/raft';
import { type Clock, silentLogger, systemClock } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { SnapshotSchedule } from './snapshot-schedule.js';

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/**
 * A fake server with a real `SnapshotSchedule`. The test decides when each snapshot ends and when
 * each timer fires.
 */
class FakeServer {
  readonly cost: { replayMs: number; snapshotMs: number };
  readonly snapshots: { finish(): void; fail(error: Error): void }[] = [];
  readonly timers: (() => void)[] = [];
  readonly schedule: SnapshotSchedule;

  constructor(replayMs: number, snapshotMs: number) {
    this.cost = { replayMs, snapshotMs };
    const takeSnapshot = (): Promise<SnapshotMetadata> =>
      new Promise((resolve, fail) => {
        this.cost.replayMs = 0;
        this.snapshots.push({ finish: () => resolve({} as SnapshotMetadata), fail });
      });
    const clock: Clock = {
      ...systemClock,
      schedule: (_, callback) => {
        this.timers.push(callback);
        return () => undefined;
      },
    };
    const { cost } = this;
    const logger = silentLogger;
    this.schedule = new SnapshotSchedule({ raft: { takeSnapshot }, cost, clock, logger });
  }
}

test.each([
  [499, 0, 0],
  [500, 0, 1],
  [1999, 4000, 0],
  [2000, 4000, 1],
])('a replay of %i ms and a snapshot of %i ms start %i snapshots', (replay, snapshot, count) => {
  const server = new FakeServer(replay, snapshot);
  server.schedule.consider();
  expect(server.snapshots).toHaveLength(count);
});

test('only one snapshot runs at a time', () => {
  const server = new FakeServer(600, 0);
  server.schedule.consider();
  server.cost.replayMs = 600;
  server.schedule.consider();
  expect(server.snapshots).toHaveLength(1);
});

test('a stop does not write a large state again for a few entries', async () => {
  const server = new FakeServer(10, 1000);
  await server.schedule.beforeStop();
  expect(server.snapshots).toEqual([]);
});

test('a stop waits for a running snapshot, then takes one with the newest entries', async () => {
  const server = new FakeServer(600, 1000);
  server.schedule.consider();
  server.cost.replayMs = 300;
  const stopping = server.schedule.beforeStop();
  server.snapshots[0]?.finish();
  await settled();
  expect(server.snapshots).toHaveLength(2);
  server.snapshots[1]?.finish();
  await stopping;
});

test('a stop goes on if the disk fails', async () => {
  const server = new FakeServer(1, 0);
  const stopping = server.schedule.beforeStop();
  server.snapshots[0]?.fail(new Error('ENOSPC'));
  await expect(stopping).resolves.toBeUndefined();
});

test('a stop goes on at its time limit if the disk hangs', async () => {
  const server = new FakeServer(1, 0);
  const stopping = server.schedule.beforeStop();
  server.timers[0]?.();
  await expect(stopping).resolves.toBeUndefined();
});

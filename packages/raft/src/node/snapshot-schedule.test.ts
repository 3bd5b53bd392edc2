import { type Clock, silentLogger, systemClock } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { type RaftConfigOptions, resolveConfig } from '../config.js';
import { rulesOf, SnapshotSchedule } from './snapshot-schedule.js';

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** A real schedule. The test decides when each snapshot ends and when each timer fires. */
class FakeNode {
  readonly taken: { finish(): void; fail(error: Error): void }[] = [];
  readonly timers: (() => void)[] = [];
  readonly schedule: SnapshotSchedule;
  readonly last = { index: 0, sizeBytes: 0 };
  index = 0;
  #running: Promise<void> | undefined;

  constructor(
    snapshotMs: number,
    config: RaftConfigOptions = { snapshotReplayMs: 500 },
    replayIndex = 0,
  ) {
    const clock: Clock = {
      ...systemClock,
      schedule: (_, callback) => {
        this.timers.push(callback);
        return () => undefined;
      },
    };
    const rules = rulesOf({ config, settings: resolveConfig(config) });
    this.schedule = new SnapshotSchedule({
      snapshots: this,
      rules,
      replayIndex,
      clock,
      logger: silentLogger,
    });
    this.schedule.snapshotMs = snapshotMs;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  take(): Promise<void> {
    this.#running ??= new Promise<void>((finish, fail) => {
      this.schedule.onImage(this.index);
      this.taken.push({ finish, fail });
    }).finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  apply(durationMs: number, count = 1, bytes = 0): this {
    this.index += count;
    this.schedule.onApplied(this.index, { count, bytes, durationMs });
    return this;
  }
}

test.each([
  [499, 0, 0],
  [500, 0, 1],
  [1999, 4000, 0],
  [2000, 4000, 1],
])('a replay of %i ms and a snapshot of %i ms start %i snapshots', (replay, snapshot, count) => {
  expect(new FakeNode(snapshot).apply(replay).taken).toHaveLength(count);
});

test('the time of a replay starts no snapshot by default', () => {
  expect(new FakeNode(0, {}).apply(60_000).taken).toEqual([]);
});

test('no snapshot slows down the replay at a start', async () => {
  const node = new FakeNode(0, { snapshotReplayMs: 500 }, 2).apply(600);
  await node.schedule.beforeStop();
  expect(node.taken).toEqual([]);
  expect(node.apply(0).taken).toHaveLength(1);
});

test('entries that a state on disk skipped at its start count towards the next snapshot', () => {
  const node = new FakeNode(0, {});
  node.last.sizeBytes = 4_000_000;
  node.index = 9_998;
  expect(node.apply(0, 1, 100).taken).toEqual([]);
  expect(node.apply(0, 1, 100).taken).toHaveLength(1);
});

test('a failed snapshot is not retried at once', async () => {
  const node = new FakeNode(0, {}).apply(0, 8192);
  node.taken[0]?.fail(new Error('ENOSPC'));
  await settled();
  expect(node.apply(0, 8191).taken).toHaveLength(1);
  expect(node.apply(0).taken).toHaveLength(2);
});

test('only one snapshot runs at a time', () => {
  expect(new FakeNode(0).apply(600).apply(600).taken).toHaveLength(1);
});

test('a stop does not write a large state again for a few entries', async () => {
  const node = new FakeNode(1000).apply(10);
  await node.schedule.beforeStop();
  expect(node.taken).toEqual([]);
});

test('a stop waits for a running snapshot, then takes one with the newest entries', async () => {
  const node = new FakeNode(1000).apply(600).apply(300);
  const stopping = node.schedule.beforeStop();
  node.taken[0]?.finish();
  await settled();
  expect(node.taken).toHaveLength(2);
  node.taken[1]?.finish();
  await stopping;
});

test('a stop goes on if the disk fails', async () => {
  const node = new FakeNode(0).apply(1);
  const stopping = node.schedule.beforeStop();
  expect(node.taken).toHaveLength(1);
  node.taken[0]?.fail(new Error('ENOSPC'));
  await expect(stopping).resolves.toBeUndefined();
});

test('a stop goes on at its time limit if the disk hangs', async () => {
  const node = new FakeNode(0).apply(1);
  const stopping = node.schedule.beforeStop();
  node.timers[0]?.();
  await expect(stopping).resolves.toBeUndefined();
});

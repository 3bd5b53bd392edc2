import { seededRng } from '@konsul/runtime';
import { describe, expect, it } from 'vitest';
import {
  createMemoryLogStore,
  createMemoryRaftNetwork,
  createMemorySnapshotStore,
  createRaft,
  type Raft,
  type RaftConfigOptions,
  type StateMachineSnapshot,
} from '../../src/index.js';
import { VirtualTime } from '../virtual-time.js';
import { KeyValueMachine } from './key-value-machine.js';

const MEBIBYTE = 1024 * 1024;
/** All commands share one buffer: the test needs their size, not their memory. */
const large = new Uint8Array(8 * MEBIBYTE);

class LargeMachine extends KeyValueMachine {
  readonly #image = new Uint8Array(20 * MEBIBYTE);

  override apply(entries: readonly unknown[]): number[] {
    return entries.map(() => 0);
  }

  override snapshot(): StateMachineSnapshot {
    return { data: [this.#image] };
  }
}

/** A group of one server whose state has 20 MiB. */
class Lone extends VirtualTime {
  readonly raft: Raft<number>;
  readonly snapshotStore = createMemorySnapshotStore();
  snapshotCount = 0;

  constructor(config: RaftConfigOptions) {
    super();
    this.raft = createRaft<number>({
      id: 'a',
      address: 'a:1',
      logStore: createMemoryLogStore(),
      snapshotStore: this.snapshotStore,
      stateMachine: new LargeMachine(),
      transport: createMemoryRaftNetwork(this.clock).transport('a'),
      config: { trailingEntries: 1, ...config },
      clock: this.clock,
      rng: seededRng(1),
    });
    this.raft.on('snapshot-taken', () => {
      this.snapshotCount += 1;
    });
  }

  async found(): Promise<void> {
    const voters = [{ id: 'a', address: 'a:1' }];
    await this.until(this.raft.bootstrap({ voters, votersOutgoing: [], learners: [] }));
    await this.until(this.raft.start());
    await this.until(this.raft.waitForLeader());
  }

  /** Proposes 8,192 commands, which take 1 MiB of the log. */
  async proposeSmall(): Promise<void> {
    const small = new Uint8Array(104);
    await this.until(Promise.all(Array.from({ length: 8192 }, () => this.raft.propose(small))));
    await this.pass(100);
  }

  async propose(count: number): Promise<void> {
    for (let at = 0; at < count; at += 1) await this.until(this.raft.propose(large));
    await this.pass(1_000);
  }
}

it('a lower snapshotsKept removes the older snapshots at once', async () => {
  const lone = new Lone({});
  await lone.found();
  for (const _ of [1, 2]) {
    await lone.until(lone.raft.barrier());
    await lone.until(lone.raft.takeSnapshot());
  }
  const [newest, older] = await lone.snapshotStore.list();
  expect(older).toBeDefined();
  lone.raft.reload({ snapshotsKept: 1 });
  await lone.pass(10);
  expect(await lone.snapshotStore.list()).toEqual([newest]);
  await lone.until(lone.raft.stop());
});

describe('a snapshot for the size of the log (dissertation, section 5.1.2)', () => {
  it('is taken at 64 MiB, and then whenever the log is several times as large as the last snapshot', async () => {
    const lone = new Lone({ snapshotThresholdEntries: 1_000_000, snapshotSizeFactor: 4 });
    await lone.found();
    await lone.propose(7);
    expect(lone.snapshotCount).toBe(0);
    await lone.propose(1);
    expect(lone.snapshotCount).toBe(1);
    // The snapshot has 20 MiB and the factor is 4, so the next one is due after 80 MiB: ten
    // commands of 8 MiB.
    await lone.propose(9);
    expect(lone.snapshotCount).toBe(1);
    await lone.propose(1);
    expect(lone.snapshotCount).toBe(2);
    lone.raft.reload({ snapshotSizeFactor: 5 });
    await lone.propose(12);
    expect(lone.snapshotCount).toBe(2);
    await lone.propose(1);
    expect(lone.snapshotCount).toBe(3);
    await lone.until(lone.raft.stop());
  });

  it('is never taken with a factor of 0', async () => {
    const lone = new Lone({ snapshotThresholdEntries: 1_000_000, snapshotSizeFactor: 0 });
    await lone.found();
    await lone.propose(20);
    expect(lone.snapshotCount).toBe(0);
    await lone.until(lone.raft.stop());
  });
});

describe('a snapshot for the number of entries', () => {
  it('waits until the log has a quarter of the size of the last one', async () => {
    const lone = new Lone({});
    await lone.found();
    const counts: number[] = [];
    for (let round = 0; round < 6; round += 1) {
      await lone.proposeSmall();
      counts.push(lone.snapshotCount);
    }
    expect(counts).toEqual([1, 1, 1, 1, 1, 2]);
    await lone.until(lone.raft.stop());
  });

  it.each(['at the start', 'by a reload'])('keeps a threshold that was set %s', async (when) => {
    const config = { snapshotThresholdEntries: 8192 };
    const lone = new Lone(when === 'at the start' ? config : {});
    await lone.found();
    lone.raft.reload(when === 'at the start' ? { snapshotsKept: 1 } : config);
    await lone.proposeSmall();
    await lone.proposeSmall();
    expect(lone.snapshotCount).toBe(2);
    await lone.until(lone.raft.stop());
  });
});

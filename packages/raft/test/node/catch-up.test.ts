import { seededRng, silentLogger } from '@konsul/runtime';
import { MemoryNetwork } from '@konsul/simulation';
import { expect, test, vi } from 'vitest';
import {
  createMemoryLogStore,
  createMemorySnapshotStore,
  createRaft,
  createStreamRaftTransport,
  type Raft,
  type RaftConfigOptions,
} from '../../src/index.js';
import { VirtualTime } from '../virtual-time.js';

const STATE = new Uint8Array(500_000);
/** A snapshot travels for 5 s, while 60,000 commands are written. */
const SNAPSHOT_BYTES_PER_SECOND = 100_000;
const COMMANDS_PER_SECOND = 12_000;

/** A founder under a steady load, and a server that joins it with an empty disk. */
class BusyGroup extends VirtualTime {
  readonly lines: string[] = [];
  readonly followerSnapshots = createMemorySnapshotStore();
  readonly leaderLog = createMemoryLogStore();
  installedCount = 0;
  /** The time for which loading a snapshot blocks the follower's process. */
  restoreMs = 0;
  readonly network = new MemoryNetwork({ clock: this.clock, rng: seededRng(1) });
  readonly leader: Raft<number>;
  readonly follower: Raft<number>;

  constructor(config: RaftConfigOptions = {}) {
    super();
    this.leader = this.#create('a', config);
    this.follower = this.#create('b', config);
    this.follower.on('snapshot-installed', () => {
      this.installedCount += 1;
    });
  }

  async join(awaySeconds = 0): Promise<void> {
    await this.until(this.leader.bootstrap({ voters: [{ id: 'a', address: 'a.test:8300' }] }));
    await this.until(this.leader.start());
    if (awaySeconds === 0) await this.until(this.follower.start());
    await this.until(this.leader.waitForLeader());
    await this.write(2);
    await this.until(this.leader.addLearner({ id: 'b', address: 'b.test:8300' }));
    if (awaySeconds === 0) return;
    await this.write(awaySeconds, 200);
    await this.until(this.follower.start());
  }

  async write(seconds: number, perSecond = COMMANDS_PER_SECOND): Promise<void> {
    const command = new Uint8Array(8);
    for (let step = 0; step < seconds * 4; step += 1) {
      for (let at = 0; at < perSecond / 4; at += 1) void this.leader.propose(command);
      await this.pass(250);
    }
  }

  get lag(): number {
    return this.leader.status().lastIndex - this.follower.status().appliedIndex;
  }

  async stop(): Promise<void> {
    await this.until(Promise.all([this.leader.stop(), this.follower.stop()]));
  }

  #create(id: string, config: RaftConfigOptions): Raft<number> {
    const host = { clock: this.clock, rng: seededRng(id.charCodeAt(0)) };
    const address = `${id}.test:8300`;
    const streams = this.network.stream({ host: `${id}.test`, port: 8300 });
    const note = (message: string, fields: object = {}): void => {
      if (/catch up|caught up/.test(message))
        this.lines.push(`${message} ${Object.values(fields)}`);
    };
    return createRaft<number>({
      ...host,
      id,
      address,
      logStore: id === 'a' ? this.leaderLog : createMemoryLogStore(),
      snapshotStore: id === 'b' ? this.followerSnapshots : createMemorySnapshotStore(),
      stateMachine: {
        apply: (entries) => entries.map(() => 0),
        snapshot: () => ({ data: [STATE] }),
        restore: async () => {
          this.network.hold('b.test');
          await new Promise<void>((resolve) => {
            this.clock.schedule(this.clock.nowMs() + this.restoreMs, resolve);
          });
          this.network.release('b.test');
        },
      },
      transport: createStreamRaftTransport({
        ...host,
        streams,
        address,
        nodeId: id,
        clusterId: 'c',
      }),
      config: { snapshotBytesPerSecond: SNAPSHOT_BYTES_PER_SECOND, ...config },
      logger: { ...silentLogger, warn: note, info: note },
    });
  }
}

test('a follower catches up although 60,000 entries are written while its snapshot travels', async () => {
  const group = new BusyGroup();
  await group.join();
  await group.write(7);
  expect(group.lag).toBe(0);
  expect(group.installedCount).toBe(1);
  expect(group.lines).toEqual([]);
  await group.stop();
});

const small = { snapshotThresholdEntries: 100, trailingEntries: 10, catchUpLagEntriesMax: 10 };

test('the log is kept for a follower that is silent while it loads its snapshot', async () => {
  const group = new BusyGroup(small);
  group.restoreMs = 3000;
  await group.join();
  await group.write(15, 200);
  expect(group.lag).toBe(0);
  expect(group.installedCount).toBe(1);
  await group.stop();
});

test('the log is kept for a follower that was down while it was offered snapshots', async () => {
  const group = new BusyGroup(small);
  await group.join(70);
  await group.write(9, 200);
  expect(group.lag).toBe(0);
  expect(group.installedCount).toBe(1);
  await group.stop();
});

test('a follower catches up although more than logBytesMax is written meanwhile', async () => {
  const group = new BusyGroup({ ...small, logBytesMax: 64 * 1024 });
  await group.join();
  await group.write(8, 1000);
  expect([group.lag, group.installedCount]).toEqual([0, 1]);
  await group.stop();
});

test('beyond the bound of bytes the leader warns once, and logs the end', async () => {
  const group = new BusyGroup({ ...small, laggingBytesMax: 64 * 1024 });
  await group.join();
  await group.write(16, 1000);
  expect(group.installedCount).toBeGreaterThan(2);
  expect(group.lines).toEqual([expect.stringMatching(/cannot catch up.*b.test.*laggingBytesMax/)]);
  group.leader.reload({ laggingBytesMax: 1024 * 1024 });
  await group.write(11, 1000);
  expect(group.lag).toBe(0);
  expect(group.lines.slice(1)).toEqual(['a follower has caught up b,b.test:8300']);
  await group.stop();
});

test('the log is not kept for a follower that answers heartbeats but stores no snapshot', async () => {
  const group = new BusyGroup({ ...small, snapshotTimeoutMs: 2000, snapshotBytesPerSecond: 0 });
  const create = vi.spyOn(group.followerSnapshots, 'create');
  create.mockRejectedValue(new Error('the disk is full'));
  const compact = vi.spyOn(group.leaderLog, 'compact');
  await group.join();
  await group.write(20, 100);
  const [throughIndex = 0] = compact.mock.lastCall ?? [];
  expect(group.installedCount).toBe(0);
  expect(group.leader.status().lastIndex - throughIndex).toBeLessThan(200);
  create.mockRestore();
  await group.pass(10_000);
  expect(group.lag).toBe(0);
  await group.stop();
});

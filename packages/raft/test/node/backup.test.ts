import { createReadStream } from 'node:fs';
import { crc32 } from 'node:zlib';
import { describe, expect, it, vi } from 'vitest';
import {
  createMemorySnapshotStore,
  type RaftBackup,
  type SnapshotMetadata,
} from '../../src/index.js';
import { openBackup } from '../../src/node/backup.js';
import { command, KeyValueMachine } from './key-value-machine.js';
import { VirtualCluster, type VirtualServer } from './virtual-cluster.js';

const config = { snapshotThresholdEntries: 15, trailingEntries: 2, laggingEntriesMax: 4 };

interface Kept {
  readonly metadata: RaftBackup['metadata'];
  readonly bytes: Uint8Array;
}

async function keep({ metadata, data }: RaftBackup): Promise<Kept> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of data) chunks.push(chunk);
  return { metadata, bytes: Buffer.concat(chunks) };
}

async function* pieces(bytes: Uint8Array, size = 100): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

async function put(
  cluster: VirtualCluster,
  leader: VirtualServer,
  [from, to]: readonly [number, number],
): Promise<void> {
  for (let at = from; at <= to; at += 1) {
    await cluster.until(leader.raft.propose(command(`k${at}`, 'v')));
  }
}

async function level(cluster: VirtualCluster, size: number): Promise<void> {
  const servers = [...cluster.servers.values()];
  await cluster.eventually(() => servers.every(({ machine }) => machine.values.size === size));
}

/** A group of three with forty keys, and a backup taken when it had ten. */
async function group(): Promise<{ cluster: VirtualCluster; leader: VirtualServer; kept: Kept }> {
  const cluster = new VirtualCluster(config);
  const leader = await cluster.found(['a', 'b', 'c']);
  await put(cluster, leader, [1, 10]);
  const kept = await cluster.until(leader.raft.backup().then(keep));
  await put(cluster, leader, [11, 40]);
  return { cluster, leader, kept };
}

describe('a backup', () => {
  it('is restored although a member has never been heard', async () => {
    const { cluster, leader, kept } = await group();
    await cluster.until(leader.raft.addLearner({ id: 'absent', address: 'absent:8300' }));
    await cluster.until(leader.raft.restore(kept.metadata, pieces(kept.bytes)));
    await level(cluster, 10);
  });

  it('resets every server to the backed-up state, and the group continues from there', async () => {
    const { cluster, leader, kept } = await group();
    await cluster.until(leader.raft.restore(kept.metadata, pieces(kept.bytes)));
    await level(cluster, 10);
    await put(cluster, leader, [50, 52]);
    await level(cluster, 13);
    for (const server of cluster.servers.values()) await cluster.restart(server);
    await cluster.until((await cluster.leader()).raft.barrier());
    await level(cluster, 13);
    await cluster.stop();
  });

  it('whose data stops arriving is cancelled, and others may write again', async () => {
    const { cluster, leader, kept } = await group();
    async function* stalled(): AsyncGenerator<Uint8Array> {
      yield kept.bytes.subarray(0, 1);
      await new Promise(() => undefined);
    }
    const silent = leader.raft.restore(kept.metadata, stalled());
    await expect(cluster.until(silent)).rejects.toMatchObject({
      code: 'DROPPED',
      message: expect.stringContaining('stood still for 30 s'),
    });
    await put(cluster, leader, [41, 41]);
    const controller = new AbortController();
    // When a restore is aborted, its data source must be told to close its file, even if nothing
    // was read from it.
    const letGo = vi.fn(() => Promise.resolve({ done: true, value: undefined } as const));
    const unread = { next: () => new Promise<never>(() => undefined), return: letGo };
    const data = { [Symbol.asyncIterator]: () => unread };
    const unwanted = leader.raft.restore(kept.metadata, data, { signal: controller.signal });
    controller.abort();
    await expect(cluster.until(unwanted)).rejects.toMatchObject({ code: 'ABORTED' });
    expect(letGo).toHaveBeenCalled();
    await put(cluster, leader, [42, 42]);
    await level(cluster, 42);
    await cluster.stop();
  });

  it("whose stream fails before its first byte is refused with the stream's error", async () => {
    const { cluster, leader, kept } = await group();
    const missing = createReadStream('/nowhere/at-all');
    const closed = new Promise<void>((resolve) => missing.once('close', resolve));
    const refused = leader.raft.restore(kept.metadata, missing).catch((error: unknown) => error);
    await closed;
    expect(await cluster.until(refused)).toMatchObject({ code: 'ENOENT' });
    await put(cluster, leader, [41, 41]);
    await cluster.stop();
  });

  it.each([
    [undefined, 'metadata must be an object; it is undefined'],
    [{ sizeBytes: '9' }, 'metadata.sizeBytes must be an integer of 0 to 1073741824; it is "9"'],
    [{ sizeBytes: 9, checksum: -1 }, 'metadata.checksum must be an integer of 0 to 4294967295'],
  ])('is not restored with the metadata %j', async (metadata, says) => {
    const cluster = new VirtualCluster();
    const { raft } = await cluster.found(['a']);
    const restoring = raft.restore(metadata as never, pieces(new Uint8Array(9)));
    await expect(cluster.until(restoring)).rejects.toMatchObject({
      code: 'INVALID_CONFIG',
      message: expect.stringContaining(says),
    });
    await cluster.stop();
  });

  it('reaches a server that was offline as a snapshot', async () => {
    const { cluster, leader, kept } = await group();
    const away = [...cluster.servers.values()].find((server) => server !== leader);
    cluster.network.disconnect(away?.id ?? '');
    await cluster.until(leader.raft.restore(kept.metadata, pieces(kept.bytes)));
    await put(cluster, leader, [60, 99]);
    const restored = away?.machine.restoredCount ?? 0;
    cluster.network.connect(away?.id ?? '');
    await level(cluster, 50);
    expect(away?.machine.restoredCount).toBeGreaterThan(restored);
    await cluster.stop();
  });

  it('may come from another group', async () => {
    const { cluster, kept } = await group();
    const other = new VirtualCluster(config, 77);
    const { raft, machine } = await other.found(['x']);
    await other.until(raft.restore(kept.metadata, pieces(kept.bytes)));
    expect(machine.values.size).toBe(10);
    await other.stop();
    await cluster.stop();
  });

  it('that is damaged, too short, too long or cut off changes nothing on any server', async () => {
    const { cluster, leader, kept } = await group();
    const { metadata, bytes } = kept;
    const damaged = new Uint8Array(bytes);
    damaged[5] = (damaged[5] ?? 0) ^ 1;
    async function* broken(): AsyncGenerator<Uint8Array> {
      yield bytes.subarray(0, 10);
      throw new Error('the file could not be read');
    }
    const attempts: readonly (readonly [AsyncIterable<Uint8Array>, object])[] = [
      [pieces(damaged), { code: 'SNAPSHOT_CORRUPT' }],
      [pieces(bytes.subarray(1)), { code: 'SNAPSHOT_CORRUPT' }],
      [pieces(Buffer.concat([bytes, bytes])), { code: 'SNAPSHOT_CORRUPT' }],
      [broken(), { message: 'the file could not be read' }],
    ];
    for (const [data, error] of attempts) {
      await expect(cluster.until(leader.raft.restore(metadata, data))).rejects.toMatchObject(error);
    }
    const none = { ...metadata, sizeBytes: -1 };
    await expect(cluster.until(leader.raft.restore(none, pieces(bytes)))).rejects.toMatchObject({
      code: 'INVALID_CONFIG',
    });
    await put(cluster, leader, [41, 41]);
    await level(cluster, 41);
    // The pieces left by the failed attempts must not delay snapshots.
    await cluster.until(leader.raft.takeSnapshot());
    await cluster.stop();
  });

  it('that the state machine cannot read is refused by the leader, and stops no server', async () => {
    class Careful extends KeyValueMachine {
      async checkBackup(data: AsyncIterable<Uint8Array>): Promise<void> {
        await new KeyValueMachine().restore({} as SnapshotMetadata, data);
      }
    }
    const cluster = new VirtualCluster(config, 1, () => new Careful());
    const { raft } = await cluster.found(['a', 'b', 'c']);
    const bytes = new TextEncoder().encode('of another program');
    const metadata = { index: 1, term: 1, sizeBytes: bytes.length, checksum: crc32(bytes) };
    await expect(cluster.until(raft.restore(metadata, pieces(bytes, 5)))).rejects.toMatchObject({
      code: 'REFUSED',
      reason: 'unreadable',
      message: expect.stringContaining('is not valid JSON'),
    });
    await cluster.until(raft.propose(command('k', 'v')));
    const kept = await cluster.until(raft.backup().then(keep));
    await cluster.until(raft.restore(kept.metadata, pieces(kept.bytes)));
    for (const server of cluster.servers.values()) {
      expect(server.raft.status().isRunning).toBe(true);
    }
    await cluster.stop();
  });

  it('is restored on no server if its leader is lost or stops while the state machine checks it', async () => {
    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    const cluster = new VirtualCluster(config, 1, (machine) =>
      Object.assign(machine, { checkBackup: () => released }),
    );
    const first = await cluster.found(['a', 'b', 'c']);
    await put(cluster, first, [1, 1]);
    const { metadata, bytes } = await cluster.until(first.raft.backup().then(keep));
    const restoring = first.raft.restore(metadata, pieces(bytes));
    restoring.catch(() => undefined);
    await cluster.pass(100);
    cluster.network.disconnect(first.id);
    await expect(cluster.until(restoring)).rejects.toMatchObject({ code: 'DROPPED' });
    const next = await cluster.leader([...cluster.servers.values()].filter((one) => one !== first));
    const again = next.raft.restore(metadata, pieces(bytes));
    again.catch(() => undefined);
    await cluster.pass(100);
    const stopping = next.raft.stop();
    await expect(cluster.until(again)).rejects.toMatchObject({ code: 'STOPPED' });
    release();
    await cluster.until(stopping);
    await cluster.stop();
  });

  it('is accepted by the leader only, one at a time, while commands wait', async () => {
    const { cluster, leader, kept } = await group();
    const follower = [...cluster.servers.values()].find((server) => server !== leader);
    const there = follower?.raft.restore(kept.metadata, pieces(kept.bytes));
    await expect(cluster.until(there ?? Promise.resolve())).rejects.toMatchObject({
      code: 'NOT_LEADER',
    });
    const first = leader.raft.restore(kept.metadata, pieces(kept.bytes, 1));
    const second = leader.raft.restore(kept.metadata, pieces(kept.bytes));
    await expect(cluster.until(second)).rejects.toMatchObject({ code: 'REFUSED' });
    const lost = leader.raft.propose(command('lost', 'v'));
    await expect(cluster.until(lost)).rejects.toMatchObject({ code: 'DROPPED' });
    await cluster.until(first);
    await level(cluster, 10);
    await cluster.stop();
  });

  it('is restored on no server if its leader is lost during the transfer, and blocks nothing', async () => {
    const { cluster, leader, kept } = await group();
    let isCut = false;
    async function* slow(): AsyncGenerator<Uint8Array> {
      yield kept.bytes.subarray(0, 20);
      cluster.network.disconnect(leader.id);
      isCut = true;
      yield* pieces(kept.bytes.subarray(20), 10);
    }
    const restoring = leader.raft.restore(kept.metadata, slow());
    await expect(cluster.until(restoring)).rejects.toMatchObject({ code: 'DROPPED' });
    expect(isCut).toBe(true);
    const others = [...cluster.servers.values()].filter((server) => server !== leader);
    const next = await cluster.leader(others);
    cluster.network.connect(leader.id);
    await put(cluster, next, [41, 70]);
    await level(cluster, 70);
    await cluster.until(next.raft.takeSnapshot());
    await cluster.stop();
  });

  it('with slow data leads to no unhandled error if its leader is lost', async () => {
    const unheard: unknown[] = [];
    const note = (error: unknown): void => void unheard.push(error);
    process.on('unhandledRejection', note);
    const { cluster, leader, kept } = await group();
    let goOn = (): void => undefined;
    async function* slow(): AsyncGenerator<Uint8Array> {
      yield kept.bytes.subarray(0, 20);
      cluster.network.disconnect(leader.id);
      await new Promise<void>((resolve) => {
        goOn = resolve;
      });
      yield kept.bytes.subarray(20);
    }
    const restoring = leader.raft.restore(kept.metadata, slow());
    await cluster.eventually(() => leader.raft.status().role !== 'leader');
    // Wait for one turn of the real event loop, because Node reports unhandled rejections between
    // turns.
    await new Promise((resolve) => setImmediate(resolve));
    goOn();
    await expect(cluster.until(restoring)).rejects.toMatchObject({ code: 'DROPPED' });
    expect(unheard).toEqual([]);
    process.off('unhandledRejection', note);
    await cluster.stop();
  });

  it('may be larger than the limit for uncommitted data', async () => {
    const cluster = new VirtualCluster({ ...config, uncommittedBytesMax: 2_000 });
    const leader = await cluster.found(['a', 'b', 'c']);
    await put(cluster, leader, [1, 300]);
    const kept = await cluster.until(leader.raft.backup().then(keep));
    expect(kept.bytes.length).toBeGreaterThan(3_000);
    await put(cluster, leader, [301, 310]);
    await cluster.until(leader.raft.restore(kept.metadata, pieces(kept.bytes, 500)));
    await level(cluster, 300);
    await cluster.stop();
  });

  it('stays available although newer snapshots replace it while it is checked', async () => {
    const store = createMemorySnapshotStore();
    const configuration = { voters: [], votersOutgoing: [], learners: [] };
    const description = { id: 's', index: 9, term: 2, configuration, configurationIndex: 1 };
    const sink = await store.create(description);
    await sink.write(Uint8Array.of(1, 2, 3));
    const snapshot = await sink.commit();
    const busy = Object.assign(Object.create(store) as typeof store, {
      async open(id: string) {
        const reader = await store.open(id);
        async function* whileOthersCome(): AsyncGenerator<Uint8Array> {
          await store.prune(new Set(['s']));
          yield* reader.data;
        }
        return { ...reader, data: whileOthersCome() };
      },
    });
    const { bytes } = await keep(await openBackup(busy, snapshot));
    expect([...bytes]).toEqual([1, 2, 3]);
  });

  it('is complete or missing on every server after all crash during the restore', async () => {
    for (const cutAfterMs of [0, 2, 5, 10, 20, 40, 80]) {
      const { cluster, leader, kept } = await group();
      const restoring = leader.raft.restore(kept.metadata, pieces(kept.bytes, 20));
      restoring.catch(() => undefined);
      await cluster.pass(cutAfterMs);
      for (const server of cluster.servers.values()) await cluster.restart(server);
      await cluster.until((await cluster.leader()).raft.barrier());
      await cluster.pass(1_000);
      const sizes = [...cluster.servers.values()].map(({ machine }) => machine.values.size);
      expect(new Set(sizes).size).toBe(1);
      expect([10, 40]).toContain(sizes[0]);
      await cluster.stop();
    }
  });
});

it('backs up every acknowledged command, or fails unless a stale backup is wanted', async () => {
  const cluster = new VirtualCluster();
  const leader = await cluster.found(['a', 'b', 'c']);
  await cluster.until(leader.raft.propose(command('old', '1')));
  await cluster.pass(100);
  const { id, raft } = [...cluster.servers.values()].find((one) => one !== leader) ?? leader;
  cluster.network.disconnect(id);
  await cluster.until(leader.raft.propose(command('new', '1')));
  await expect(cluster.until(raft.backup())).rejects.toMatchObject({ code: 'DROPPED' });
  const stale = await cluster.until(raft.backup({ consistency: 'stale' }).then(keep));
  cluster.network.connect(id);
  await cluster.until(raft.waitForLeader());
  const fresh = await cluster.until(raft.backup().then(keep));
  expect(fresh.metadata.index).toBe(leader.raft.status().commitIndex);
  expect(stale.metadata.index).toBeLessThan(fresh.metadata.index);
  await cluster.stop();
});

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { RELEASES, ReleaseRecordings } from '../../../test/support/release-recordings.js';
import {
  type BackupMetadata,
  type Configuration,
  createFileSnapshotStore,
  createMemoryLogStore,
  createMemoryRaftNetwork,
  createMemorySnapshotStore,
  createRaft,
  createSessionClient,
  createWalLogStore,
  type Raft,
  type RaftOptions,
  type SessionResult,
  type StateMachine,
  withSessions,
} from '../src/index.js';

type Stores = Pick<RaftOptions<unknown>, 'logStore' | 'snapshotStore'>;

/** The state machine of the recorded group. */
class List implements StateMachine<number> {
  texts: string[] = [];

  apply(entries: readonly { readonly data: Uint8Array }[]): number[] {
    return entries.map(({ data }) => this.texts.push(new TextDecoder().decode(data)));
  }

  snapshot(): { data: Uint8Array[] } {
    return { data: [new TextEncoder().encode(JSON.stringify(this.texts))] };
  }

  async restore(_: unknown, data: AsyncIterable<Uint8Array>): Promise<void> {
    this.texts = JSON.parse(await text(data));
  }
}

interface Server {
  readonly raft: Raft<SessionResult<number>>;
  readonly list: List;
}

const results = {
  encode: (result: number): Uint8Array => new TextEncoder().encode(String(result)),
  decode: (bytes: Uint8Array): number => Number(new TextDecoder().decode(bytes)),
};

const running: Raft<unknown>[] = [];
let directory = '';

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'konsul-released-'));
});

afterEach(async () => {
  await Promise.all(running.splice(0).map((raft) => raft.stop()));
  await rm(directory, { recursive: true, force: true });
});

function storesOf(id: string): Stores {
  const identity = { clusterId: 'recorded', nodeId: id };
  const log = { directory: join(directory, id, 'log'), segmentBytes: 16_384 };
  return {
    logStore: createWalLogStore({ ...log, ...identity }),
    snapshotStore: createFileSnapshotStore({
      directory: join(directory, id, 'snapshots'),
      ...identity,
    }),
  };
}

async function startGroup(
  ids: readonly string[],
  stores: (id: string) => Stores,
): Promise<Server[]> {
  const network = createMemoryRaftNetwork();
  const servers = ids.map((id) => {
    const list = new List();
    const raft = createRaft<SessionResult<number>>({
      id,
      address: `${id}.example:8300`,
      ...stores(id),
      stateMachine: withSessions(list, { results }),
      transport: network.transport(id),
    });
    running.push(raft);
    return { raft, list };
  });
  await Promise.all(servers.map(({ raft }) => raft.start()));
  return servers;
}

/** The commands of the recording: texts of different lengths, from one client with a session. */
function textsTo(count: number): string[] {
  return Array.from({ length: count }, (_, number) => `text ${number} ${'ö'.repeat(number % 50)}`);
}

test('no recorded release is missing', () => {
  expect(RELEASES.length).toBeGreaterThanOrEqual(13);
});

describe.each(RELEASES)('the data of %s', (release) => {
  const recordings = new ReleaseRecordings('raft', release);

  test('logs and snapshots of a group contain every command and the members, and the group continues', async () => {
    await recordings.unpack('group.json.gz', directory);
    const servers = await startGroup(['a', 'b', 'c'], storesOf);
    const elected = await servers[0]?.raft.waitForLeader();
    const leader = servers.find(({ raft }) => raft.id === elected?.id);
    await leader?.raft.barrier();
    expect(leader?.list.texts).toEqual(textsTo(150));
    const configuration = await recordings.readJson<Configuration>('configuration.json');
    expect(leader?.raft.configuration()).toMatchObject(configuration);
    const client = createSessionClient({
      propose: async (command) => (leader as Server).raft.propose(command),
    });
    expect(await client.run(new TextEncoder().encode('next'))).toBe(151);
    await Promise.all(servers.map(({ raft }) => raft.readIndex()));
    for (const { list } of servers) expect(list.texts).toEqual([...textsTo(150), 'next']);
  });

  test('a backup can be restored into another group', async () => {
    const { metadata, content } = await recordings.readJson<{
      readonly metadata: BackupMetadata;
      readonly content: string;
    }>('backup.json.gz');
    const [server] = await startGroup(['z'], () => ({
      logStore: createMemoryLogStore(),
      snapshotStore: createMemorySnapshotStore(),
    }));
    await server?.raft.bootstrap({ voters: [{ id: 'z', address: 'z.example:8300' }] });
    await server?.raft.waitForLeader();
    await server?.raft.restore(metadata, Readable.from([Buffer.from(content, 'base64')]));
    expect(server?.list.texts).toEqual(textsTo(100));
  });
});

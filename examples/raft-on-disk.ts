import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import {
  createFileSnapshotStore,
  createRaft,
  createStreamRaftTransport,
  createWalLogStore,
  isRaftError,
  loadServerId,
  type Raft,
} from '@konsul/raft';
import { createTcpTransport } from '@konsul/runtime';

interface Place {
  readonly id: string;
  readonly address: string;
  readonly directory: string;
  readonly port: number;
}

/** A server with its log and snapshots in a directory, connected by TCP. Its state is a list. */
function createServer({ id, address, directory, port }: Place): Raft<number> {
  const clusterId = 'example';
  let commands: string[] = [];
  return createRaft<number>({
    id,
    address,
    logStore: createWalLogStore({ directory: join(directory, 'log'), clusterId, nodeId: id }),
    snapshotStore: createFileSnapshotStore({
      directory: join(directory, 'snapshots'),
      clusterId,
      nodeId: id,
    }),
    transport: createStreamRaftTransport({
      streams: createTcpTransport({ host: '127.0.0.1', port }),
      nodeId: id,
      address,
      clusterId,
    }),
    stateMachine: {
      apply: (entries) => entries.map(({ data }) => commands.push(new TextDecoder().decode(data))),
      snapshot: () => ({ data: [new TextEncoder().encode(JSON.stringify(commands))] }),
      restore: async (_metadata, data) => {
        // Decode the whole text at once: a chunk may end within a character, or be empty.
        commands = JSON.parse(await text(data));
      },
    },
  });
}

/** Finds a free port. Servers on separate machines would all use the same one. */
async function freePort(): Promise<number> {
  const probe = createTcpTransport({ host: '127.0.0.1', port: 0 });
  const { port } = await probe.listen((stream) => stream.destroy());
  await probe.close();
  return port;
}

const root = await mkdtemp(join(tmpdir(), 'raft-on-disk-'));
const places: Place[] = [];
for (const name of ['a', 'b', 'c']) {
  const directory = join(root, name);
  const port = await freePort();
  // The id lies beside the log, so a server that has lost its disk returns as a new one.
  const id = await loadServerId({ directory });
  places.push({ id, address: `127.0.0.1:${port}`, directory, port });
}
const voters = places.map(({ id, address }) => ({ id, address }));

/**
 * The leader may change at any time. A command refused for that reason had no effect: repeat it.
 */
async function append(servers: readonly Raft<number>[], entry: string): Promise<number> {
  for (;;) {
    const leaderId = (await servers[0]?.waitForLeader())?.id;
    const leader = servers.find(({ id }) => id === leaderId);
    if (leader === undefined) throw new Error('a leader must be one of the group');
    try {
      return await leader.propose(new TextEncoder().encode(entry));
    } catch (error) {
      if (!isRaftError(error) || !['NOT_LEADER', 'DROPPED'].includes(error.code)) throw error;
      await setTimeout(50);
    }
  }
}

async function withGroup(
  start: 'first' | 'later',
  use: (servers: readonly Raft<number>[]) => Promise<void>,
): Promise<void> {
  const servers = places.map(createServer);
  try {
    await Promise.all(servers.map((server) => server.start()));
    // An empty log is no sign of a first start, since a disk may have been lost. A program that
    // cannot know uses `formGroup`.
    if (start === 'first') await servers[0]?.bootstrap({ voters });
    await use(servers);
  } finally {
    await Promise.all(servers.map((server) => server.stop()));
  }
}

await withGroup('first', async (servers) => {
  console.log(`the list has ${await append(servers, 'first')} entry`);
});
await withGroup('later', async (servers) => {
  const count = await append(servers, 'second');
  console.log(`after a restart the list has ${count} entries`);
  if (count !== 2) throw new Error('the log must be there after a restart');
});
await rm(root, { recursive: true });

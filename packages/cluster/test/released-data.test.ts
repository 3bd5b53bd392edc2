import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Libsql from 'libsql';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ReleaseRecordings, releasesWith } from '../../../test/support/release-recordings.js';
import { silentLogger, sqliteMachine, startCluster } from '../src/index.js';

const COUNTS = { filling: 8400, order: 2 };
const RARITIES = [new Set(['ö']), new Date(86_400_000), 2n ** 70n, Uint8Array.of(0, 255)];

/** Unlike the recorded machine it starts without `rarities`, so they can come only from a snapshot. */
function inMemory() {
  let state = { counts: new Map() };
  const machine = {
    apply(name) {
      if (name === '') throw new Error('a name is needed');
      return state.counts.set(name, (state.counts.get(name) ?? 0) + 1).get(name);
    },
    snapshot: () => state,
    restore(saved) {
      state = saved;
    },
  };
  return { machine, query: () => ({ ...state, counts: Object.fromEntries(state.counts) }) };
}

function inSqlite() {
  const machine = sqliteMachine({
    open: (path) => new Libsql(path),
    schema: 'CREATE TABLE IF NOT EXISTS counts (name TEXT PRIMARY KEY, n INTEGER)',
    apply(database, name) {
      if (name === '') throw new Error('a name is needed');
      const count = 'INSERT INTO counts VALUES (?, 1) ON CONFLICT DO UPDATE SET n = n + 1';
      return database.prepare(`${count} RETURNING n`).all(name)[0].n;
    },
  });
  const rows = () => machine.database.prepare('SELECT name, n FROM counts').raw().all();
  return { machine, query: () => ({ counts: Object.fromEntries(rows()) }) };
}

async function startMembers(directories, createState) {
  const secret = randomBytes(32).toString('hex');
  const members = [];
  for (const directory of directories) {
    const peers = members[0]?.cluster.name;
    const options = { name: 'recorded', secret, port: 0, peers, logger: silentLogger };
    const cluster = await startCluster(options);
    const { machine, query } = createState();
    members.push({
      cluster,
      query,
      group: await cluster.replicate({ directory, expect: 3, machine }),
    });
  }
  onTestFinished(() => Promise.all(members.map(({ cluster }) => cluster.close())));
  await Promise.all(members.map(({ cluster }) => cluster.ready()));
  return members;
}

/** The files with data that others than their owner may read. Windows has no such modes. */
async function openFilesIn(folder) {
  const open = [];
  for (const path of await readdir(folder, { recursive: true })) {
    if (!/\.(wal|snapshot|json)$/.test(path) || process.platform === 'win32') continue;
    if (((await stat(join(folder, path))).mode & 0o077) !== 0) open.push(path);
  }
  return open;
}

const releases = releasesWith('memory-ids.json', 'cluster');

test('no recorded release is missing', () => {
  expect(releases.length).toBeGreaterThanOrEqual(7);
});

describe.each(releases)('the directories of %s', (release) => {
  const recordings = new ReleaseRecordings('cluster', release);

  test.each([
    ['memory', inMemory, { counts: COUNTS, rarities: RARITIES }],
    ['sqlite', inSqlite, { counts: COUNTS }],
  ])('keep the group, the state in %s and the answers to ids', async (kind, createState, state) => {
    const folder = await mkdtemp(join(tmpdir(), 'cluster-released-'));
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    await recordings.unpack(`${kind}-data.json.br`, folder);
    // Without its database, this member must load the recorded snapshot.
    for (const ending of kind === 'sqlite' ? ['', '-wal', '-shm'] : [])
      await rm(join(folder, 'c', `state-1.sqlite${ending}`), { force: ending !== '' });
    const directories = ['a', 'b', 'c'].map((name) => join(folder, name));
    const members = await startMembers(directories, createState);

    const ids = await recordings.readJson(`${kind}-ids.json`);
    expect(members.map(({ group }) => group.status().id)).toEqual(ids.servers);
    for (const { group, query } of members) {
      expect(group.status().groupId).toBe(ids.group);
      expect(await group.submit('order', { id: 'in the snapshot' })).toBe(1);
      expect(await group.submit('order', { id: 'in the log' })).toBe(2);
      await expect(group.submit('order', { id: 'refused' })).rejects.toThrow('a name is needed');
      expect(await group.read(query)).toEqual(state);
    }
    expect(await members[0].group.submit('order', { id: 'new' })).toBe(3);
    expect(await openFilesIn(folder)).toEqual([]);
  });
});

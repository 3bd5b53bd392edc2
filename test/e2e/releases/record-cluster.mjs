// Runs three members of `@konsul/cluster` with a state in memory, then three with a state in SQLite,
// and records their directories. `packages/cluster/test/released-data.test.ts` has the same machines.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import Libsql from 'libsql';
import { eventually } from '../../support/processes/agent-process.mjs';
import { filesOf, writeFixture } from './fixture-files.mjs';

const MEMBERS = ['a', 'b', 'c'];
/** A member takes its first snapshot after 8,192 commands. */
const FILLING_COUNT = 8400;
const BATCH_COUNT = 400;

function inMemory() {
  let state = {
    counts: new Map(),
    rarities: [new Set(['ö']), new Date(86_400_000), 2n ** 70n, Uint8Array.of(0, 255)],
  };
  return {
    apply(name) {
      if (name === '') throw new Error('a name is needed');
      return state.counts.set(name, (state.counts.get(name) ?? 0) + 1).get(name);
    },
    snapshot: () => state,
    restore(saved) {
      state = saved;
    },
  };
}

function inSqlite({ sqliteMachine }) {
  return sqliteMachine({
    open: (path) => new Libsql(path),
    schema: 'CREATE TABLE IF NOT EXISTS counts (name TEXT PRIMARY KEY, n INTEGER)',
    apply(database, name) {
      if (name === '') throw new Error('a name is needed');
      const count = 'INSERT INTO counts VALUES (?, 1) ON CONFLICT DO UPDATE SET n = n + 1';
      return database.prepare(`${count} RETURNING n`).all(name)[0].n;
    },
  });
}

async function checkSnapshot(directory) {
  const paths = await readdir(directory, { recursive: true });
  assert(paths.some((path) => path.endsWith('.snapshot')));
}

/** @returns the ids of the group and of its servers. */
async function fill(library, createMachine, directory) {
  const secret = randomBytes(32).toString('hex');
  const start = async (member) => {
    const cluster = await library.startCluster({ name: 'recorded', secret });
    const machine = createMachine(library);
    const group = await cluster.replicate({
      directory: join(directory, member),
      expect: 3,
      machine,
    });
    await cluster.ready();
    return { cluster, group };
  };
  const members = await Promise.all(MEMBERS.map(start));
  const [a, b, c] = members.map(({ group }) => group);
  await a.submit('order', { id: 'in the snapshot' });
  await b.submit('', { id: 'refused' }).catch((error) => {
    if (error.code !== 'REMOTE') throw error;
  });
  for (let count = 0; count < FILLING_COUNT; count += BATCH_COUNT)
    await Promise.all(Array.from({ length: BATCH_COUNT }, () => b.submit('filling')));
  for (const member of MEMBERS)
    await eventually(`${member} has a snapshot`, () => checkSnapshot(join(directory, member)));
  await c.submit('order', { id: 'in the log' });
  await Promise.all([a, b, c].map((group) => group.read(() => undefined)));
  const ids = { group: a.status().groupId, servers: [a, b, c].map((group) => group.status().id) };
  await Promise.all(members.map(({ cluster }) => cluster.close()));
  return ids;
}

export async function recordCluster({ checkout, name, directory }) {
  const library = await import(
    pathToFileURL(join(checkout, 'packages/cluster/dist/index.js')).href
  );
  for (const [kind, createMachine] of Object.entries({ memory: inMemory, sqlite: inSqlite })) {
    const ids = await fill(library, createMachine, join(directory, kind));
    const prefix = `cluster/test/fixtures/${name}/${kind}`;
    await writeFixture(`${prefix}-data.json.br`, await filesOf(join(directory, kind)));
    await writeFixture(`${prefix}-ids.json`, ids);
  }
}

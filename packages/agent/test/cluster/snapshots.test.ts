import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { clusterOfThisFile, leaderKnownBy } from './cluster-harness.js';

const cluster = await clusterOfThisFile();
const old = cluster.servers(['127.0.6.11', '127.0.6.12', '127.0.6.13']);
const [server] = old as [(typeof old)[0]];
const client = cluster.client('127.0.6.14', old);
const [fresh] = cluster.servers(['127.0.6.15'], { datacenter: 'dc9' }) as [(typeof old)[0]];
const file = join(cluster.directory, 'backup.tgz');

/** Saves a snapshot with a key and a service, which every test uses. */
beforeAll(async () => {
  await Promise.all(cluster.agents.map((agent) => agent.start()));
  await Promise.all([leaderKnownBy(client), leaderKnownBy(fresh)]);
  await client.put('/v1/kv/kept', 'yes');
  await client.put('/v1/catalog/register', {
    Node: 'outside',
    Address: '10.9.9.9',
    Service: { Service: 'ledger', Port: 7 },
  });
  expect(await client.command('snapshot', 'save', file)).toMatchObject({ exitCode: 0 });
});

describe('a snapshot', () => {
  test('can be saved through any agent, and its contents are listed', async () => {
    const path = join(cluster.directory, 'another.tgz');
    await writeFile(path, 'an older one, open to all', { mode: 0o644 });
    const saved = await client.command('snapshot', 'save', path);
    expect(saved).toMatchObject({ exitCode: 0, stderr: '' });
    expect(saved.stdout).toMatch(/^Saved and verified snapshot to index \d+\n$/);
    expect((await stat(path)).mode & 0o077, 'it holds secrets').toBe(0);
    const { stdout } = await client.command('snapshot', 'inspect', path);
    expect(stdout).toMatch(/Datacenter +dc1/);
    expect(stdout).toMatch(/^kv +\d/m);
  });

  test('that cannot be written leads to an error of one line', async () => {
    const path = join(cluster.directory, 'missing', 'backup.tgz');
    expect(await client.command('backup', 'create', '-file', path)).toMatchObject({
      exitCode: 1,
      stderr: expect.stringMatching(
        /^[^\n]*backup\.tgz cannot be written: ENOENT[^\n]*\n\nFor help/,
      ),
    });
  });

  test('replaces all data on every server', async () => {
    await client.put('/v1/kv/kept', 'changed');
    await client.put('/v1/kv/later', 'x');
    expect(await client.command('snapshot', 'restore', file)).toMatchObject({
      exitCode: 0,
      stdout: 'Restored snapshot\n',
      stderr: expect.stringMatching(
        /^All data of dc1 is replaced.*\n {2}keys: 1 changed back, 1 removed\n/,
      ),
    });
    for (const agent of old) {
      await eventually(async () => {
        expect((await agent.http('/v1/kv/kept?raw&stale')).text).toBe('yes');
        expect((await agent.http('/v1/kv/later?stale')).status).toBe(404);
      });
    }
    // The restored catalogue ends up listing all three servers, because live servers register
    // themselves again.
    await eventually(async () =>
      expect(await client.get<unknown[]>('/v1/catalog/service/consul')).toHaveLength(3),
    );
  });

  test('brings keys and services into a new datacenter', async () => {
    expect(await fresh.command('snapshot', 'restore', file)).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining(
        `Warning: ${file} is a backup of datacenter "dc1", but the target is "dc9".\n`,
      ),
    });
    expect((await fresh.http('/v1/kv/kept?raw')).text).toBe('yes');
    expect(await fresh.get('/v1/catalog/service/ledger')).toMatchObject([{ Node: 'outside' }]);
    await eventually(async () => {
      const servers = await fresh.get<{ Node: string }[]>('/v1/catalog/service/consul');
      // The list may contain other servers besides the new one: the leader removes the old
      // datacenter's servers only after a minute.
      expect(servers.map(({ Node }) => Node)).toContain(fresh.name);
    });
  });

  test('is followed by the services that agents have registered since', async () => {
    const logLengths = new Map<unknown, number>();
    for (const agent of [server, client]) {
      await agent.put('/v1/agent/service/register', { Name: agent.name });
      logLengths.set(agent, (await agent.log()).length);
    }
    expect(await client.command('snapshot', 'restore', file)).toMatchObject({ exitCode: 0 });
    for (const agent of [server, client]) {
      // The log tells this comparison from the regular one, which follows a minute later.
      await eventually(async () => {
        expect((await agent.log()).slice(logLengths.get(agent))).toMatch(/catalog was restored/);
        const found = await client.get(`/v1/catalog/service/${agent.name}`);
        expect(found).toMatchObject([{ Node: agent.name }]);
      });
    }
  });

  test('keeps its indexes on a rebuilt server, which also keeps its own services', async () => {
    const spec = { name: 'rebuilt', flags: ['-dev'] };
    const lost = cluster.agent({ ...spec, host: '127.0.6.16' });
    const rebuilt = cluster.agent({ ...spec, host: '127.0.6.17' });
    const path = join(cluster.directory, 'lost.tgz');
    const indexAt = async (agent: typeof lost): Promise<number> =>
      Number((await agent.http('/v1/kv/fence')).headers.get('X-Consul-Index'));
    for (const agent of [lost, rebuilt]) {
      await agent.start();
      await leaderKnownBy(agent);
      await agent.put('/v1/agent/service/register', { Name: 'own' });
    }
    for (let count = 0; count < 200; count += 1) await lost.put('/v1/kv/fence', String(count));
    const saved = await indexAt(lost);
    await lost.command('snapshot', 'save', path);
    expect(await rebuilt.command('snapshot', 'restore', path)).toMatchObject({ exitCode: 0 });
    expect(await indexAt(rebuilt)).toBe(saved);
    const watcher = rebuilt.http(`/v1/kv/fence?raw&index=${saved}`);
    await rebuilt.put('/v1/kv/fence', 'next');
    expect((await watcher).text).toBe('next');
    expect(await indexAt(rebuilt)).toBeGreaterThan(saved);
    await eventually(async () => expect(await rebuilt.log()).toMatch(/catalog was restored/));
    await eventually(async () => {
      expect(await rebuilt.get('/v1/catalog/service/own')).toMatchObject([
        { Address: rebuilt.host },
      ]);
    });
  });

  test('that is damaged or of another program changes nothing', async () => {
    await client.put('/v1/kv/untouched', 'yes');
    const { status, text } = await server.http('/v1/snapshot', { method: 'PUT', body: 'junk' });
    expect({ status, text }).toMatchObject({ status: 500 });
    expect(text).toMatch(/^failed to decompress snapshot: /);
    expect((await client.http('/v1/kv/untouched?raw')).text).toBe('yes');
  });
});

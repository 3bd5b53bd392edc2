import { cp, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createSystemRng, type Logger, nodeDisk } from '@konsul/runtime';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { LocalRig } from '../../test/local/local-rig.js';
import type { AgentConfig } from '../config/agent-config.js';
import { createDiskStore } from '../machine/persistence.js';
import { loadAgentConfig } from './load-agent-config.js';
import { openOwnDirectory } from './own-directory.js';

/** The data directory of a client agent, as Consul wrote it. */
const FIXTURE = fileURLToPath(new URL('../../test/fixtures/consul-1.7.3-agent', import.meta.url));
const NODE_ID = 'caa67f5f-ac6a-4df7-375c-4938cdff6a1c';

let path: string;
let warnings: string[];
const logger: Logger = {
  ...{ debug: () => undefined, info: () => undefined, error: () => undefined },
  warn: (message, fields) => void warnings.push(`${message} ${JSON.stringify(fields)}`),
};

beforeEach(async () => {
  path = await mkdtemp(join(tmpdir(), 'konsul-takeover-'));
  warnings = [];
  await cp(FIXTURE, path, { recursive: true });
});
afterEach(() => rm(path, { recursive: true }));

function configOf(more: string = ''): Promise<AgentConfig> {
  return loadAgentConfig({ hcl: [`data_dir = "${path}", bind_addr = "127.0.0.1"`, more] });
}

/** Opens the directory as a start does, and reads the registrations. */
async function start(more?: string) {
  const host = { disk: nodeDisk, rng: createSystemRng(), logger };
  const directory = await openOwnDirectory(await configOf(more), host);
  if (directory === undefined) throw new Error('there is no data directory');
  const store = createDiskStore(directory);
  const { services, checks } = await store.load();
  await directory.release();
  const checkOf = (id: string) => checks.find(({ registration }) => registration.id === id);
  return { nodeId: directory.nodeId, services, checkOf, store };
}

async function consulFiles(): Promise<Record<string, string>> {
  const files: Record<string, string> = {};
  for (const name of await readdir(path, { recursive: true })) {
    if (name.startsWith('konsul') || (await stat(join(path, name))).isDirectory()) continue;
    files[name] = await readFile(join(path, name), 'utf8');
  }
  return files;
}

test("an agent takes over Consul's registrations, id, keys and tokens, and changes none of its files", async () => {
  const before = await consulFiles();
  const { nodeId, services, checkOf } = await start();
  expect([nodeId, warnings]).toEqual([NODE_ID, []]);
  expect(services.map(({ service }) => service.id).sort()).toEqual([
    'db',
    'web-1',
    'web-1-sidecar-proxy',
  ]);
  expect(services.find(({ service }) => service.id === 'web-1')).toMatchObject({
    service: { port: 8080, tags: ['v1'], weights: { passing: 3 } },
    token: '00000000-0000-4000-8000-00000000c0de',
  });
  expect(checkOf('web-http')?.registration).toMatchObject({
    ...{ serviceId: 'web-1', intervalMs: 1000, header: { 'X-A': ['1'] } },
    deregisterCriticalServiceAfterMs: 5_400_000,
  });
  expect(checkOf('web-ttl')?.ttlState).toMatchObject({ status: 'passing', output: 'fine' });
  expect(checkOf('service:cfg')).toMatchObject({ origin: 'file', ttlState: { status: 'passing' } });
  expect(checkOf('_service_maintenance:db')?.registration).toMatchObject({ notes: 'repair' });
  for (const file of ['acl-tokens.json', 'serf/local.keyring']) {
    expect(await readFile(join(path, 'konsul', file), 'utf8')).toBe(before[file]);
    expect((await stat(join(path, 'konsul', file))).mode & 0o077).toBe(0);
  }
  expect(await consulFiles()).toEqual(before);
});

test('a service that was removed after the takeover stays away, and a later run of Consul is reported', async () => {
  await (await start()).store.removeService('db');
  expect([(await start()).services.length, warnings]).toEqual([2, []]);
  await writeFile(join(path, 'serf/local.snapshot'), 'clock: 9\n', { flag: 'a' });
  await start();
  expect(warnings).toEqual([expect.stringContaining('Consul has run here again since')]);
});

test('a damaged file is named, and a check that cannot run keeps its service critical', async () => {
  await writeFile(join(path, 'services', 'a'.repeat(64)), '{"Token": "secret');
  const file = { Check: { CheckID: 'unit', ServiceID: 'db' }, ChkType: { OSService: 'db' } };
  await writeFile(join(path, 'checks', 'b'.repeat(64)), JSON.stringify(file));
  const stored = {
    Check: { CheckID: 'odd', Name: 'Odd', ServiceID: 'db' },
    ChkType: { TCP: 'db', Interval: 1e9 },
  };
  await writeFile(join(path, 'checks', 'c'.repeat(32)), JSON.stringify(stored));
  await writeFile(
    join(path, 'checks', 'd'.repeat(32)),
    '{"Check":{"CheckID":"cut","ServiceID":"db","Se',
  );
  const { services, checkOf } = await start();
  expect(services).toHaveLength(3);
  expect(checkOf('unit')?.registration).toMatchObject({ serviceId: 'db', ttlMs: 1000 });
  expect(warnings).toEqual([
    expect.stringMatching(/not taken over .*aaaa.*not valid JSON/),
    expect.stringMatching(/not taken over .*dddd.*not valid JSON/),
  ]);
  const local = new LocalRig().create({
    dataDirectory: { path: join(path, 'konsul'), disk: nodeDisk },
  });
  await local.start();
  await local.stop();
  const reasons = {
    unit: 'OSService is not supported',
    odd: 'TCP must be host:port',
    cut: "Consul's file is not valid JSON",
    disk: 'Scripts are disabled',
  };
  for (const [id, reason] of Object.entries(reasons)) {
    const output = expect.stringContaining(reason);
    expect(local.checks().get(id)).toMatchObject({ status: 'critical', output });
  }
});

test('a directory without the file node-id is known by the configured id', async () => {
  await rm(join(path, 'node-id'));
  await expect(start()).rejects.toThrow('it is not a data directory');
  expect((await start(`node_id = "${NODE_ID}"`)).services).toHaveLength(3);
});

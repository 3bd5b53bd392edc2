import { X509Certificate } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { beforeAll, expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { type AgentProcess, clusterOfThisFile, runKonsul } from './cluster-harness.js';

interface SecurityFile {
  readonly roots: readonly string[];
  readonly certificate: string;
  readonly key: string;
}

/** The pause between writes. It leaves CPU time for the agents and for other tests. */
const PAUSE_MS = 20;

const cluster = await clusterOfThisFile();
const hosts = ['127.0.36.11', '127.0.36.12', '127.0.36.13'];
const { exitCode, stdout } = await runKonsul(['secure', 'init', '-shared'], {}, cluster.directory);
if (exitCode !== 0) throw new Error(stdout);
const token = /CONSUL_HTTP_TOKEN=(\S+)/.exec(stdout)?.[1] ?? '';
const roles = ['server', 'client'] as const;
const nameOf = (role: string): string => `konsul-${role}-security.json`;
const pathOf = (role: string): string => join(cluster.directory, nameOf(role));
// Certificates live for a minute instead of days, so that each is renewed during the test.
const shared = { certificate_ttl: '1m', acl: { tokens: { default: token } } };
const servers = cluster.servers(hosts, { config: { ...shared, security_file: pathOf('server') } });
const client = cluster.agent({
  name: 'dc1-client',
  host: '127.0.36.21',
  config: { ...shared, retry_join: hosts, retry_interval: '1s', security_file: pathOf('client') },
});
const agents = [...servers, client];

beforeAll(async () => {
  await Promise.all(agents.map((agent) => agent.start()));
  // The first leader creates the token, so writes are refused until a moment after its election.
  await eventually(() => client.put('/v1/kv/ready', 'yes'));
});

async function certificateOf(agent: AgentProcess): Promise<X509Certificate> {
  const path = join(agent.dataDirectory, 'certificates', 'agent.pem');
  return new X509Certificate(await readFile(path));
}

async function readSecurity(path: string): Promise<SecurityFile> {
  return JSON.parse(await readFile(path, 'utf8')) as SecurityFile;
}

/** Changes the security files of all agents, and makes each agent reload its file. */
async function change(
  role: (file: SecurityFile, next: SecurityFile) => Partial<SecurityFile>,
  nextDirectory: string,
): Promise<void> {
  for (const one of roles) {
    const file = await readSecurity(pathOf(one));
    const next = await readSecurity(join(nextDirectory, nameOf(one)));
    await writeFile(pathOf(one), JSON.stringify({ ...file, ...role(file, next) }));
  }
  for (const agent of agents) await agent.put('/v1/agent/reload');
}

test('a secured cluster changes its authority and renews its certificates without a failed write', async () => {
  const strangers = await client.http('/v1/kv/a?token=anonymous', { method: 'PUT', body: 'x' });
  expect(strangers.status).toBe(403);
  const failures: string[] = [];
  let writeCount = 0;
  let isOver = false;
  const load = async (): Promise<void> => {
    for (; !isOver; writeCount += 1) {
      const path = `/v1/kv/load/${writeCount % 20}`;
      await client.put(path, 'x').catch((error: unknown) => failures.push(String(error)));
      await delay(PAUSE_MS);
    }
  };
  const loading = load();
  const next = join(cluster.directory, 'next');
  await mkdir(next);
  expect((await runKonsul(['secure', 'init', '-shared'], {}, next)).exitCode).toBe(0);
  const former = await readFile(pathOf('client'));
  await writeFile(pathOf('client'), await readFile(join(next, nameOf('client'))));
  const foreign = await client.command('reload');
  expect(foreign.stderr).toContain('is of another cluster');
  await writeFile(pathOf('client'), former);
  await change((file, { roots }) => ({ roots: [...file.roots, ...roots] }), next);
  for (const { dataDirectory } of agents) {
    const trusted = await readFile(join(dataDirectory, 'certificates', 'ca.pem'), 'utf8');
    expect(trusted.match(/BEGIN/g)).toHaveLength(2);
  }
  const configPath = join(cluster.directory, `${client.name}.json`);
  const settings = JSON.parse(await readFile(configPath, 'utf8')) as object;
  await writeFile(configPath, JSON.stringify({ ...settings, disable_coordinates: true }));
  await change((_, { certificate, key }) => ({ certificate, key }), next);
  const authority = new X509Certificate((await readSecurity(pathOf('server'))).certificate);
  await eventually(async () => {
    for (const agent of agents) {
      const certificate = await certificateOf(agent);
      expect([agent.name, certificate.verify(authority.publicKey)]).toEqual([agent.name, true]);
    }
    expect((await certificateOf(client)).subjectAltName).toContain('DNS:client.dc1.consul');
  }, 120_000);
  // A renewal applies no changed setting, so the restart is still needed.
  expect((await client.command('explain', client.name)).stdout).toContain('(restart-needed)');
  await change((_, { roots }) => ({ roots }), next);
  const soFar = writeCount;
  await eventually(() => expect(writeCount).toBeGreaterThan(soFar + 50));
  isOver = true;
  await loading;
  expect(failures).toEqual([]);
});

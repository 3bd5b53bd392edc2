import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '@konsul/runtime';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type AgentPorts, agentPorts, portsBlock } from '../../../../test/support/free-port.js';
import { loadAgentConfig } from '../../src/agent/load-agent-config.js';
import { FakeHost } from '../../src/cli/testing/fake-host.js';
import { startAgent } from '../../src/index.js';
import { createAgentLogger } from '../../src/telemetry/agent-logger.js';
import { instancesXml, isSignedBy, mockCloud } from './mock-cloud.js';

const HOST = '127.0.0.1';
const SECRET = 'very/secret+key';
const TAG = 'provider=aws region=eu-west-1 tag_key=role tag_value=konsul';
const KEYS = `access_key_id=AKIAGIVEN secret_access_key=${SECRET}`;

interface Started {
  readonly log: () => string;
  readonly api: (path: string, method?: string, body?: object) => Promise<string>;
}

async function start(
  ports: AgentPorts,
  settings: Record<string, readonly string[]>,
): Promise<Started> {
  const given = { bind: [HOST], client: [HOST], node: [`node-${ports.server}`], ...settings };
  const config = await loadAgentConfig({
    isDev: true,
    flags: new Map(Object.entries(given)),
    hcl: [portsBlock(ports)],
  });
  const lines: string[] = [];
  const write = (line: string): void => void lines.push(line);
  const logger = createAgentLogger({ clock: systemClock, level: 'trace', isJson: false, write });
  const agent = await startAgent(config, { logger });
  onTestFinished(() => agent.stop());
  return {
    log: () => lines.join(''),
    async api(path, method = 'GET', body = undefined) {
      const options = { method, ...(body && { body: JSON.stringify(body) }) };
      return await (await fetch(`http://${HOST}:${ports.http}/v1/${path}`, options)).text();
    },
  };
}

test('a server asks the cloud until it finds another datacenter, and shows its keys nowhere', async () => {
  const [own, other] = [await agentPorts(), await agentPorts()];
  let isAllowed = false;
  const url = await mockCloud((asked) =>
    isAllowed && isSignedBy(SECRET, asked)
      ? instancesXml([HOST])
      : new Error(`${SECRET} is refused`),
  );
  const query = `${TAG} ${KEYS} endpoint=${url} port=${other.serf_wan}`;
  const [first] = await Promise.all([
    start(own, { 'retry-join-wan': [query], 'retry-interval-wan': ['1s'] }),
    start(other, { datacenter: ['dc2'] }),
  ]);
  await expect.poll(first.log).toContain('answers 403: hidden is refused');
  const explained = await first.api('internal/explain/dc2');
  expect(explained).toContain('nothing-found');
  isAllowed = true;
  await expect.poll(() => first.api('catalog/datacenters')).toContain('dc2');
  const refused = await first.api(`agent/join/${encodeURIComponent(query)}`, 'PUT');
  expect(refused).toContain('takes an address');
  const self = await first.api('agent/self');
  expect(self).toContain('secret_access_key=hidden');
  expect([first.log(), explained, refused, self].join()).not.toMatch(/very.{1,3}secret|AKIAGIVEN/);
});

test('an area joins by a query without keys, with those of the environment', async () => {
  const [own, other] = [await agentPorts(), await agentPorts()];
  const url = await mockCloud((asked) => isSignedBy(SECRET, asked) && instancesXml([HOST]));
  vi.stubEnv('AWS_ENDPOINT_URL_EC2', url);
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'AKIAGIVEN').stubEnv('AWS_SECRET_ACCESS_KEY', SECRET);
  // Remove the variables only after the agents have stopped, so that no agent ever queries the
  // cloud without them.
  onTestFinished(() => void vi.unstubAllEnvs());
  const [first, second] = await Promise.all([
    start(own, {}),
    start(other, { datacenter: ['dc2'] }),
  ]);
  const create = ({ api }: Started, PeerDatacenter: string, ...RetryJoin: string[]) =>
    api('operator/area', 'POST', { PeerDatacenter, RetryJoin });
  await expect.poll(() => create(second, 'dc1')).toContain('"ID"');
  await expect
    .poll(() => create(first, 'dc2', `${TAG} ${KEYS}`))
    .toContain('cannot store access_key_id');
  await create(first, 'dc2', `${TAG} port=${other.server}`);
  await expect.poll(() => first.api('catalog/datacenters')).toContain('dc2');
});

test('konsul join asks the provider itself, also if the shell has split the query', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'konsul clouds '));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = join(folder, 'servers');
  await writeFile(path, '\ufeff10.0.0.1\r\n');
  for (const words of [
    [`provider=file path="${path}" port=7301`],
    ['provider=file', `path=${path}`, 'port=7301'],
  ]) {
    const { requests } = await new FakeHost().run('join', ...words, '10.0.0.2');
    expect(requests).toEqual(['PUT /v1/agent/join/10.0.0.1%3A7301', 'PUT /v1/agent/join/10.0.0.2']);
  }
  const { code, stderr } = await new FakeHost().run('join', `provider=file path="${folder}"`);
  expect({ code, stderr }).toEqual({
    code: 1,
    stderr: expect.stringContaining('not a regular file'),
  });
});

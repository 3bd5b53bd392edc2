import { expect, test } from 'vitest';
import type { KeyedCertificate } from '../../src/certificates/agent-certificates.js';
import { dated, writeChain } from '../support/dated-certificates.js';
import { start, stopAgentsAfterEach, type TestAgent, temporaryDirectory } from './agents.js';

stopAgentsAfterEach();

const NAME = 'server.dc1.consul';
const root = await dated('root', 1000);
const sound = [await dated(NAME, 365, { by: root }), root];

async function below(days: number): Promise<KeyedCertificate[]> {
  const middle = await dated('middle', days, { by: root });
  return [await dated(NAME, 365, { by: middle }), middle, root];
}

async function serverWith(number: number, chain: readonly KeyedCertificate[]): Promise<TestAgent> {
  const hcl = await writeChain(await temporaryDirectory(), chain);
  return await start({ name: `node-${number}`, datacenter: `dc${number}`, hcl });
}

test('metric, start page and condition follow the issuer in cert_file, until a reload brings a new one', async () => {
  const folder = await temporaryDirectory();
  const hcl = `${await writeChain(folder, await below(2))}
    telemetry { prometheus_retention_time = "1h" }`;
  const server = await start({ name: 'node-1', hcl });
  const shown = async () =>
    (await server.get<{ Certificates: object[] }>('/v1/internal/ui/now')).Certificates;
  const daysLeft = async (): Promise<number> => {
    const { text } = await server.ask('/v1/agent/metrics?format=prometheus');
    return Math.round(Number(/cert_expiry\w*\{.*cert_file.*\} (\S+)/.exec(text)?.[1]) / 86_400);
  };
  await expect
    .poll(shown)
    .toMatchObject([{ Name: 'CA of tls.internal_rpc.cert_file "CN=middle"', Nodes: ['node-1'] }]);
  expect(await daysLeft()).toBe(2);
  expect(server.log()).toMatch(/authority-expiring.*CN=middle/);

  await writeChain(folder, await below(500));
  await server.agent.reload(server.agent.config);
  await expect.poll(shown).toEqual([]);
  expect(await daysLeft()).toBe(365);
  expect(server.log()).toMatch(/condition has ended.*authority-expiring/);
});

test('a CA that expires soon takes no instance out of ?passing', async () => {
  const server = await serverWith(1, await below(2));
  await expect.poll(server.log).toContain('authority-expiring');
  await server.put('/v1/agent/service/register', { Name: 'web' });
  await expect
    .poll(() => server.get('/v1/health/service/web?passing'), { timeout: 10_000 })
    .toMatchObject([{ Checks: [{ CheckID: 'serfHealth' }] }]);
});

test("an earlier release's check of the certificates leaves the agent and the catalog", async () => {
  const spec = { name: 'node-1', directory: await temporaryDirectory() };
  const before = await start(spec);
  const ids = async (agent: TestAgent) =>
    (await agent.get<{ CheckID: string }[]>('/v1/health/node/node-1')).map((one) => one.CheckID);
  for (const ID of ['disk', 'konsul-certificates'])
    await before.put('/v1/agent/check/register', { ID, Name: ID, TTL: '10m', Status: 'warning' });
  await expect.poll(() => ids(before)).toEqual(['disk', 'konsul-certificates', 'serfHealth']);
  await before.stop();
  const after = await start({ ...spec, ports: before.ports });
  expect(Object.keys(await after.get('/v1/agent/checks'))).toEqual(['disk']);
  await expect.poll(() => ids(after)).toEqual(['disk', 'serfHealth']);
});

const ended = await dated('ended', -1);
const belowEnded = [await dated(NAME, 365, { by: ended }), ended];
const only = async (usage: 'serverAuth' | 'clientAuth') => [
  await dated(NAME, 365, { by: root, usages: [usage] }),
  root,
];

test.each([
  ['an expired root', 'issuer-expired', belowEnded, belowEnded],
  ['an expired intermediate there', 'issuer-expired', sound, await below(-1)],
  ['an expired intermediate here', 'issuer-expired', await below(-1), sound],
  [
    'an expired leaf there',
    'certificate-expired',
    sound,
    [await dated(NAME, -1, { by: root }), root],
  ],
  ['a leaf without clientAuth here', 'own-certificate-purpose', await only('serverAuth'), sound],
  ['a leaf without serverAuth there', 'certificate-purpose', sound, await only('clientAuth')],
])('explain names %s as %s', async (_fault, cause, here, there) => {
  const [near, far] = await Promise.all([serverWith(1, here), serverWith(2, there)]);
  await expect
    .poll(async () => (await near.put(`/v1/agent/join/${far.at('serf_wan')}?wan=1`)).status)
    .toBe(200);
  await expect
    .poll(async () => (await near.ask('/v1/internal/explain/dc2')).text)
    .toContain(`"${cause}"`);
});

test('a certificate without clientAuth is a condition, until a reload brings a new one', async () => {
  const folder = await temporaryDirectory();
  const hcl = await writeChain(folder, await only('serverAuth'));
  const { agent, log } = await start({ name: 'node-1', hcl });
  await expect.poll(log).toMatch(/cert-file-usage.*tls.internal_rpc.cert_file/);
  await writeChain(folder, sound);
  await agent.reload(agent.config);
  await expect.poll(log).toMatch(/condition has ended.*cert-file-usage/);
});

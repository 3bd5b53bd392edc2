import { copyFile } from 'node:fs/promises';
import { beforeAll, expect, test } from 'vitest';
import { eventually } from '../../../../../test/support/eventually.js';
import { fleetOfThisFile, type Started } from './fleet.js';

const fleet = await fleetOfThisFile(122);
const services = [{ name: 'web', port: 80 }];
const oldFile = { security_file: fleet.path('old-client.json'), services };
const oldServerFile = { security_file: fleet.path('old-server.json') };
let server: Started;
let good: Started;
let backup: Uint8Array;

beforeAll(async () => {
  await fleet.init('-datacenter=dc1 -services=web');
  for (const role of ['client', 'server'])
    await copyFile(fleet.path(`konsul-dc1-${role}.json`), fleet.path(`old-${role}.json`));
  server = await fleet.server('server-1', 1, oldServerFile);
  good = await fleet.start('good', 2, oldFile);
  await fleet.hasNode('good', 2, ['web']);
});

test('a revoked machine loses its token, its open connections, its node and its name', async () => {
  const bad = await fleet.start('bad', 3, oldFile);
  await fleet.hasNode('bad', 3, ['web']);
  const token = await bad.token();
  await fleet.call('PUT /v1/kv/a', { at: 3 });
  backup = (await fleet.http('GET /v1/snapshot')).bytes;
  expect(await fleet.konsul('machine revoke BAD')).toContain('konsul machine replace-secret');
  expect(await fleet.call('GET /v1/catalog/node/bad')).toBe(null);
  expect((await fleet.http('GET /v1/acl/token/self', { token })).status).toBe(403);
  // Even a token that may do everything gets nowhere through that agent.
  expect((await fleet.http('PUT /v1/kv/b', { at: 3 })).status).toBe(500);
  await bad.logs('"bad" is revoked');
  expect(await fleet.call('GET /v1/catalog/node/bad')).toBe(null);
  await bad.agent.stop();
});

test('a revoked machine gives no old answer for ?cached', async () => {
  const quick = { performance: { rpc_hold_timeout: '200ms' }, dns_config: { use_cache: true } };
  const cached = await fleet.start('cached', 6, { ...oldFile, ...quick });
  await fleet.hasNode('cached', 6, ['web']);
  const read = () => fleet.call('GET /v1/health/service/web?cached', { at: 6 });
  await eventually(read);
  await fleet.konsul('machine revoke cached');
  await cached.logs('"cached" is revoked');
  await expect(read()).rejects.toThrow('"cached" is revoked');
  await cached.agent.stop();
});

test('a replaced secret ends at once and for good, and running machines do not notice', async () => {
  const token = await good.token();
  await fleet.konsul('machine replace-secret konsul-dc1-client.json konsul-dc1-server.json');
  await server.agent.stop();
  server = await fleet.server('server-1', 1, { ...oldServerFile, data: server.data });
  const late = await fleet.start('late', 4, oldFile);
  await late.logs('is not the current one of the datacenter');
  const explained = await fleet.call('GET /v1/internal/explain/late');
  expect(explained.Working).toBe(false);
  expect(JSON.stringify(explained.Causes)).toContain('is not the current one');
  await late.agent.stop();
  await fleet.start('fresh', 5, { services });
  await fleet.hasNode('fresh', 5, ['web']);
  await good.agent.stop();
  good = await fleet.start('good', 2, { ...oldFile, data: good.data });
  await eventually(() => fleet.call('PUT /v1/kv/c', { at: 2 }));
  expect(await good.token()).toBe(token);
});

test('a restore keeps the machines, the bars and the secret that came after the backup', async () => {
  const before = await fleet.call('GET /v1/operator/machines');
  await fleet.call('PUT /v1/snapshot', { body: backup });
  expect(await fleet.call('GET /v1/catalog/node/bad')).toBe(null);
  await fleet.hasNode('fresh', 5, ['web']);
  const identities = (rows: Record<string, string>[]) =>
    rows
      .filter(({ Status }) => Status !== 'refused')
      .map((row) => [row['Name'], row['AccessorID']]);
  expect(identities(await fleet.call('GET /v1/operator/machines'))).toEqual(identities(before));
  const tokens = JSON.stringify(await fleet.call('GET /v1/acl/tokens'));
  expect(tokens).not.toContain('machine bad');
  const late = await fleet.start('later', 4, oldFile);
  await late.logs('is not the current one of the datacenter');
  await late.agent.stop();
});

test('a lifted bar lets a machine in with the present secret only', async () => {
  await fleet.konsul('machine allow bad');
  const stale = await fleet.start('bad', 3, oldFile);
  await stale.logs('is not the current one of the datacenter');
  await stale.agent.stop();
  await fleet.start('bad', 3, { services });
  await fleet.hasNode('bad', 3, ['web']);
});

test('running machines return to a datacenter that lost its data, also with an outdated secret', async () => {
  const saved = (await fleet.http('GET /v1/snapshot')).bytes;
  await server.agent.stop();
  server = await fleet.server('server-1', 1, { retry_join: [fleet.hostOf(2)] });
  await fleet.hasNode('good', 2, ['web']);
  await fleet.hasNode('fresh', 5, ['web']);
  const token = await good.token();
  await fleet.call('PUT /v1/snapshot', { body: saved });
  await eventually(() => fleet.call('GET /v1/acl/token/self', { token }));
  await eventually(() => fleet.call('PUT /v1/kv/d', { at: 2 }));
});

import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

const SELF = 'GET /v1/agent/self';

const ANSWERS = {
  [SELF]: { Config: { Datacenter: 'dc1' } },
  'GET /v1/agent/connect/ca/roots': { TrustDomain: 'x.consul', Roots: [] },
};

test.each([
  ['connect proxy', ['connect', 'proxy', '-service=me', '-upstream=db:9191']],
  ['gateway', ['gateway']],
])('%s says why the agent refuses it', async (_, argv) => {
  const host = new FakeHost({ [SELF]: { status: 403, text: 'ACL not found' } });
  const { code, stderr } = await host.run(...argv);
  expect({ code, stderr }).toEqual({ code: 1, stderr: 'the agent answers 403: ACL not found\n' });
});

test('a gateway whose port is taken names the port, and registers nothing', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const { port } = other.address() as { port: number };
  const host = new FakeHost(ANSWERS);
  const { code, stderr, requests } = await host.run('gateway', `-address=127.0.0.1:${port}`);
  other.close();
  expect(code).toBe(1);
  expect(stderr).toContain(`address already in use 127.0.0.1:${port}`);
  expect(requests.filter((request) => request.startsWith('PUT'))).toEqual([]);
});

test('a gateway is registered and checked at the address where it listens', async () => {
  // The fake agent has no answer to the registration, which ends the command.
  const { code, sent } = await new FakeHost(ANSWERS).run('gateway', '-address=localhost:0');
  expect(code).toBe(1);
  const { body } = sent.find(({ method }) => method === 'PUT') ?? {};
  expect(JSON.parse(String(body))).toMatchObject({
    Address: 'localhost',
    Check: { TCP: expect.stringMatching(/^localhost:\d+$/) },
  });
});

test('a gateway whose port for metrics is taken removes its registration and ends', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const { port } = other.address() as { port: number };
  const host = new FakeHost({ ...ANSWERS, 'PUT /v1/agent/service/register': true });
  const argv = ['-address=127.0.0.1:0', `-metrics=127.0.0.1:${port}`];
  const { code, stderr, requests } = await host.run('gateway', ...argv);
  other.close();
  expect({ code, stderr }).toMatchObject({ code: 1, stderr: expect.stringContaining(`:${port}`) });
  const [, id = ''] =
    /deregister\/mesh-gateway-127\.0\.0\.1-(\d+)$/.exec(requests.at(-1) ?? '') ?? [];
  const [error] = await once(connect(Number(id), '127.0.0.1'), 'error');
  expect(error).toMatchObject({ code: 'ECONNREFUSED' });
});

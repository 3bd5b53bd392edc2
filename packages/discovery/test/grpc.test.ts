import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { promisify } from 'node:util';
import * as grpc from '@grpc/grpc-js';
import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, onTestFinished, test } from 'vitest';
import { createAuthority } from '../../../test/support/certificate-authority.js';
import { freePort } from '../../../test/support/free-port.js';
import { registerServiceResolver } from '../src/grpc/index.js';
import type { ServiceCallOptions } from '../src/index.js';
import { FakeAgent } from './fake-agent.js';
import { forbidLookups } from './forbid-lookups.js';

forbidLookups();
const agent = new FakeAgent();
const address = await agent.start();
const PATH = '/test.Web/Name';
const encode = (text: string): Buffer => Buffer.from(text);
const list = (near: number, far: number): void =>
  agent.setInstances({ datacenter: 'dc1', port: near }, { datacenter: 'dc2', port: far });

async function serve(
  answer: string | grpc.handleUnaryCall<string, string>,
  credentials = grpc.ServerCredentials.createInsecure(),
): Promise<{ port: number; server: grpc.Server }> {
  const server = new grpc.Server();
  const handler: grpc.handleUnaryCall<string, string> =
    typeof answer === 'string' ? (_, done) => done(null, answer) : answer;
  server.register(PATH, handler, encode, String, 'unary');
  onTestFinished(() => server.forceShutdown());
  return {
    server,
    port: await promisify(server.bindAsync.bind(server))('127.0.0.1:0', credentials),
  };
}

function connect(
  options: ServiceCallOptions = {},
  channel: grpc.ChannelOptions = {},
  credentials = grpc.credentials.createInsecure(),
) {
  const world = { agent: address, clock: new VirtualClock(), rng: seededRng(1) };
  onTestFinished(registerServiceResolver(grpc, { ...world, ...options }));
  const settings = { 'grpc.enable_http_proxy': 0, ...channel };
  const client = new grpc.Client('konsul:web.service.global.consul', credentials, settings);
  onTestFinished(() => client.close());
  const caller = {
    last: undefined as grpc.ClientUnaryCall | undefined,
    ask: (call: grpc.CallOptions = {}, metadata = new grpc.Metadata()) =>
      new Promise<string>((resolve) => {
        caller.last = client.makeUnaryRequest(
          PATH,
          encode,
          String,
          'name?',
          metadata,
          call,
          (error, text) => resolve(error?.message ?? String(text)),
        );
      }),
    async askOften(count: number): Promise<string[]> {
      const answers = [];
      while (answers.length < count) answers.push(await caller.ask());
      return answers;
    },
  };
  return caller;
}

test('calls are spread over the nearest datacenter, and follow the list', async () => {
  const [a, b, far] = [await serve('a'), await serve('b'), await serve('far')];
  const near = [a, b].map(({ port }) => ({ datacenter: 'dc1', port }));
  agent.setInstances(...near, { datacenter: 'dc2', port: far.port });
  const { ask, askOften } = connect();
  await expect.poll(async () => new Set(await askOften(10))).toEqual(new Set(['a', 'b']));
  agent.setInstances({ datacenter: 'dc2', port: far.port });
  await expect.poll(() => ask()).toBe('far');
  agent.setInstances();
  await expect.poll(() => ask()).toMatch(/UNAVAILABLE.*"web" has no healthy instance/);
  const waiting = ask({}, new grpc.Metadata({ waitForReady: true }));
  agent.setInstances({ datacenter: 'dc1', port: a.port });
  expect(await waiting).toBe('a');
});

test('no call fails for an instance that refuses connections, is silent, or shuts down', async () => {
  const silent = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  onTestFinished(() => void silent.close());
  const [far, farther] = [await serve('far'), await serve('farther')];
  const ports = [await freePort(), (silent.address() as AddressInfo).port, far.port, farther.port];
  agent.setInstances(...ports.map((port, at) => ({ datacenter: `dc${at}`, port })));
  const { ask } = connect({ connectTimeoutMs: 500 });
  expect(await ask()).toBe('far');
  await new Promise((resolve) => far.server.tryShutdown(resolve));
  expect(await ask()).toBe('farther');
});

test('a passed deadline is a failure, and a cancelled call is neither', async () => {
  let onCall = (): void => undefined;
  const hanging = await serve(({ metadata }, done) =>
    metadata.get('quick').length > 0 ? done(null, 'near') : onCall(),
  );
  list(hanging.port, (await serve('far')).port);
  const caller = connect({ breaker: { failureCountMax: 2 } });
  const quick = grpc.Metadata.fromHttp2Headers({ quick: '1' });
  const late = () => caller.ask({ deadline: Date.now() + 200 });
  expect(await caller.ask({}, quick)).toBe('near');
  expect(await late()).toContain('DEADLINE_EXCEEDED');
  onCall = () => caller.last?.cancel();
  for (const answer of await caller.askOften(3)) expect(answer).toContain('CANCELLED');
  onCall = () => undefined;
  expect(await late()).toContain('DEADLINE_EXCEEDED');
  await expect.poll(() => late()).toBe('far');
});

test("the channel's own retry policy and time limit still apply", async () => {
  const busy = await serve((_, done) => done({ code: grpc.status.UNAVAILABLE }));
  list(busy.port, (await serve('far')).port);
  const retryPolicy = {
    ...{ maxAttempts: 2, initialBackoff: '0.001s', maxBackoff: '0.001s', backoffMultiplier: 1 },
    retryableStatusCodes: ['UNAVAILABLE'],
  };
  const config = (method: object) => ({
    'grpc.service_config': JSON.stringify({ methodConfig: [{ name: [{}], ...method }] }),
  });
  expect(await connect({ breaker: { failureCountMax: 1 } }, config({ retryPolicy })).ask()).toBe(
    'far',
  );
  agent.setInstances({ datacenter: 'dc1', port: (await serve(() => undefined)).port });
  expect(await connect({}, config({ timeout: '0.1s' })).ask()).toContain('DEADLINE_EXCEEDED');
});

test('TLS checks the name of the service', async () => {
  const authority = await createAuthority('instances');
  const serveAs = async (dnsName: string): Promise<number> => {
    const { certificatePem, privateKeyPem } = await authority.issue({ dnsName });
    const pair = { cert_chain: encode(certificatePem), private_key: encode(privateKeyPem) };
    return (await serve(dnsName, grpc.ServerCredentials.createSsl(null, [pair]))).port;
  };
  list(await serveAs('other.service.consul'), await serveAs('web.service.global.consul'));
  const { ask } = connect({}, {}, grpc.credentials.createSsl(encode(authority.pem)));
  expect(await ask()).toBe('web.service.global.consul');
});

test('an agent that does not answer is named, and asked again', async () => {
  const port = await freePort();
  const { ask } = connect({ agent: `127.0.0.1:${port}` });
  expect(await ask()).toMatch(/UNAVAILABLE.*the agent at .* does not answer/);
  const late = new FakeAgent();
  late.setInstances({ datacenter: 'dc1', port: (await serve('a')).port });
  await late.start(port);
  expect(await ask({}, new grpc.Metadata({ waitForReady: true }))).toBe('a');
});

test('another first argument is refused', () => {
  expect(() => registerServiceResolver({} as typeof grpc)).toThrow('@grpc/grpc-js, from 1.14 on');
});

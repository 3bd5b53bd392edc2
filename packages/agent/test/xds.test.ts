import { once } from 'node:events';
import { connect } from 'node:http2';
import { Writer } from '@konsul/rpc/protobuf';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { freePort } from '../../../test/support/free-port.js';
import { CLOSED_RESOURCES } from '../src/surfaces/xds/access-resources.js';
import { RESOURCE_TYPES, type ResourceType } from '../src/surfaces/xds/resource.js';
import { fieldsIn, urlOf } from '../src/surfaces/xds/xds-wire.js';
import { startTestAgent } from '../src/testing/index.js';

const SERVICE = '/envoy.service.discovery.v3.AggregatedDiscoveryService';
const STREAM_COUNT_MAX = 20;
const PORT = await freePort();
const logLines: string[] = [];
const agent = await startTestAgent({
  acl: true,
  onLog: (line) => logLines.push(line),
  config: `xds { enabled = true }  ports { grpc = ${PORT} }
    limits { http_max_conns_per_client = ${STREAM_COUNT_MAX} }`,
});
afterAll(() => agent.stop());

async function api(method: string, path: string, body?: object): Promise<string> {
  const headers = { 'x-consul-token': agent.token };
  const response = await fetch(`${agent.address}/v1/${path}`, {
    method,
    headers,
    body: body ? JSON.stringify(body) : null,
  });
  expect(response.status).toBe(200);
  return await response.text();
}

async function tokenWith(Rules: string): Promise<{ SecretID: string; AccessorID: string }> {
  const { ID } = JSON.parse(await api('PUT', 'acl/policy', { Name: crypto.randomUUID(), Rules }));
  return JSON.parse(await api('PUT', 'acl/token', { Policies: [{ ID }] }));
}

const mayAll = (policy: string): string =>
  `service_prefix "" { policy = "${policy}" }  node_prefix "" { policy = "read" }`;
const register = (Name: string, more: object = {}) =>
  api('PUT', 'agent/service/register', {
    Name,
    Port: 8080,
    Connect: { SidecarService: {} },
    ...more,
  });

const stateOf = async (service: string): Promise<string> =>
  JSON.parse(await api('GET', `internal/sidecars/${service}`))[0]?.State;

function encoded(fields: readonly (readonly [number, string | Uint8Array])[]): Uint8Array {
  const writer = Writer.create();
  for (const [number, value] of fields) writer.uint32(number * 8 + 2).bytes(Buffer.from(value));
  return writer.finish();
}

/** A peer that answers every delivery, and keeps the last form of each resource. */
function open(token: string, id: string, { userAgent = 'envoy', method = 'Stream' } = {}) {
  const session = connect(`http://127.0.0.1:${PORT}`).on('error', () => undefined);
  onTestFinished(() => session.destroy());
  const stream = session.request({
    ...{ ':method': 'POST', ':path': `${SERVICE}/${method}AggregatedResources` },
    ...{ 'content-type': 'application/grpc', 'x-consul-token': token },
  });
  const [asked, resources] = [new Map<string, readonly string[]>(), new Map<string, Buffer>()];
  const refusals = new Map<string, string>();
  const send = (type: ResourceType, more: [number, string | Uint8Array][] = []): void => {
    const names = (asked.get(type) ?? []).map((name) => [3, name] as const);
    const body = encoded([
      [
        2,
        encoded([
          [1, id],
          [6, userAgent],
        ]),
      ],
      [4, urlOf(type)],
      ...names,
      ...more,
    ]);
    const head = Buffer.alloc(5);
    head.writeUInt32BE(body.length, 1);
    if (stream.writable) stream.write(Buffer.concat([head, body]));
  };
  let rest = Buffer.alloc(0);
  stream
    .on('error', () => undefined)
    .on('data', (chunk: Buffer) => {
      rest = Buffer.concat([rest, chunk]);
      while (rest.length >= 5 && rest.length >= 5 + rest.readUInt32BE(1)) {
        const {
          2: all = [],
          4: url,
          5: nonce,
        } = fieldsIn(rest.subarray(5, 5 + rest.readUInt32BE(1)));
        rest = rest.subarray(5 + rest.readUInt32BE(1));
        const type = RESOURCE_TYPES.find((one) => urlOf(one) === String(url)) as ResourceType;
        for (const bytes of all.flatMap((one) => fieldsIn(one)[2] ?? []))
          resources.set(`${type} ${fieldsIn(bytes)[1]}`, bytes);
        const refusal = refusals.get(type);
        send(type, [
          [5, String(nonce)],
          ...(refusal ? [[6, encoded([[2, refusal]])] as [number, Uint8Array]] : []),
        ]);
      }
    });
  const ended = new Promise<string>((resolve) => {
    const onHeaders = (headers: Record<string, unknown>): void => {
      if ('grpc-status' in headers)
        resolve(`${headers['grpc-status']} ${decodeURIComponent(String(headers['grpc-message']))}`);
    };
    stream.on('response', onHeaders).on('trailers', onHeaders);
  });
  const ask = (type: ResourceType, ...names: string[]): void => {
    asked.set(type, names);
    send(type);
  };
  const isClosed = (): boolean =>
    CLOSED_RESOURCES.every(({ type, name, bytes }) =>
      resources.get(`${type} ${name}`)?.equals(bytes),
    );
  return {
    stream,
    send,
    ask,
    ended,
    refusals,
    isClosed,
    textOf: (key: string) => resources.get(key)?.toString() ?? '',
    resources,
  };
}

/** A hash that no certificate has. */
const NO_CERTIFICATE = '0'.repeat(64);

function openSidecar(token: string, service: string): ReturnType<typeof open> {
  const peer = open(token, `${service}-sidecar-proxy`);
  peer.ask('Cluster');
  peer.ask('Listener');
  peer.ask('Secret', 'leaf', 'roots', 'callers');
  peer.ask('Routes', 'public_listener');
  return peer;
}

test('the agent tells Nomad its port and a release of Envoy', async () => {
  expect(JSON.parse(await api('GET', 'agent/self'))).toMatchObject({
    DebugConfig: { GRPCPort: PORT, GRPCTLSPort: -1 },
    xDS: {
      SupportedProxies: { envoy: [expect.stringMatching(/^1\.\d+\.\d+$/)] },
      Port: PORT,
      Ports: { Plaintext: PORT, TLS: -1 },
    },
  });
});

test('a sidecar gets its key with service:write, and admits nobody once its token is deleted', async () => {
  await register('db');
  const allow = (Name: string) =>
    api('PUT', 'config', {
      Kind: 'service-intentions',
      Name: 'db',
      Sources: [{ Name, Action: 'allow' }],
    });
  await allow('web');
  const { SecretID, AccessorID } = await tokenWith(mayAll('write'));
  const peer = openSidecar(SecretID, 'db');
  await expect.poll(() => peer.textOf('Secret leaf')).toContain('PRIVATE KEY');
  await expect.poll(() => peer.textOf('Secret callers')).toContain('/svc/(?:web)');
  await expect.poll(() => peer.textOf('Secret roots')).toContain('CERTIFICATE');
  expect(peer.textOf('Secret roots')).not.toContain(NO_CERTIFICATE);
  await expect.poll(() => stateOf('db')).toBe('connected');
  await api('DELETE', `acl/token/${AccessorID}`);
  // Without a change, the agent would notice it within a minute.
  await allow('shop');
  expect(await peer.ended).toMatch(/^7 .*ACL not found/);
  expect(peer.isClosed()).toBe(true);
  expect(peer.textOf('Secret roots')).toContain(NO_CERTIFICATE);
  expect(await stateOf('db')).toBe('closed');
  const listed = () => api('GET', 'health/connect/db');
  await expect.poll(listed).toContain('its token is refused: ACL not found');
  const next = openSidecar(agent.token, 'db');
  await expect.poll(() => stateOf('db')).toBe('connected');
  await expect.poll(listed).not.toContain('_sidecar_closed');
  next.stream.end();
  await expect.poll(() => stateOf('db')).toBe('absent');
});

test.runIf(process.platform === 'linux')(
  'the public port has keepalive, unless Envoy has it open without',
  async () => {
    await register('post');
    const listenerAfter = async (version: string): Promise<Buffer> => {
      const peer = open(agent.token, 'post-sidecar-proxy');
      peer.ask('Cluster');
      await expect.poll(() => peer.resources.size).toBeGreaterThan(0);
      peer.send('Listener', [[1, version]]);
      const found = () => [...peer.resources].find(([key]) => key.startsWith('Listener'))?.[1];
      await expect.poll(found).toBeDefined();
      return found() as Buffer;
    };
    const listeners = await Promise.all(['', '7+keepalive', '7'].map(listenerAfter));
    expect(listeners.map((one) => fieldsIn(one)[13]?.length)).toEqual([4, 4, undefined]);
  },
);

test('a sidecar that refuses its access rules is closed', async () => {
  await register('vault');
  openSidecar(agent.token, 'vault').refusals.set('Routes', 'no such filter');
  await expect.poll(() => stateOf('vault')).toBe('closed');
});

test('without service:write, or without a registration, a sidecar gets only closed rules', async () => {
  await register('cache');
  const reader = await tokenWith(mayAll('read'));
  const peers = [
    openSidecar(reader.SecretID, 'cache'),
    openSidecar('', 'cache'),
    openSidecar(agent.token, 'gone'),
  ];
  expect(await Promise.all(peers.map(({ ended }) => ended))).toEqual([
    expect.stringMatching(/^7 .*Permission denied/),
    expect.stringMatching(/^7 .*Permission denied/),
    '5 no proxy "gone-sidecar-proxy" is registered with this agent',
  ]);
  // A refused token also gets roots that admit nobody. A proxy that is gone keeps those that it has.
  expect(peers.map((peer) => [peer.resources.size, peer.isClosed()])).toEqual([
    [3, true],
    [3, true],
    [2, true],
  ]);
  expect(peers[0]?.textOf('Secret roots')).toContain(NO_CERTIFICATE);
  expect(await stateOf('cache')).toBe('absent');
});

test('a refused sidecar that calls again and again does not fill the log', async () => {
  await register('bank');
  const { SecretID } = await tokenWith(mayAll('read'));
  for (let count = 0; count < 4; count += 1) await openSidecar(SecretID, 'bank').ended;
  const warnings = logLines.flatMap((line) => /\[WARN\].*bank.*/.exec(line) ?? []);
  expect(warnings.join()).toContain('an xDS stream is refused');
  expect(warnings).toEqual([...new Set(warnings)]);
});

test('a new sidecar gets no key that was read for an earlier one', async () => {
  await register('mail');
  await api('PUT', 'agent/token/default', { Token: (await tokenWith(mayAll('write'))).SecretID });
  const earlier = openSidecar('', 'mail');
  await expect.poll(() => earlier.textOf('Secret leaf')).toContain('PRIVATE KEY');
  await api('PUT', 'agent/token/default', { Token: '' });
  const later = openSidecar('', 'mail');
  expect(await later.ended).toMatch(/^7 .*Permission denied/);
  expect(later.textOf('Secret leaf')).toBe('');
});

test('an address may have as many streams as connections to the API', async () => {
  const peers = Array.from({ length: STREAM_COUNT_MAX + 1 }, () =>
    open('', 'a', { userAgent: 'gRPC' }),
  );
  for (const peer of peers) peer.ask('Listener');
  const first = await Promise.race(peers.map(({ ended }) => ended));
  expect(first).toMatch(/^8 .*limits.http_max_conns_per_client/);
  for (const { stream } of peers) stream.close();
  await expect.poll(() => peers.every(({ stream }) => stream.destroyed)).toBe(true);
});

test('a client without a proxy gets the addresses that its token may read, and no secret', async () => {
  await register('shop', { Address: 'localhost' });
  const list = 'shop/target/shop//dc1';
  const peers = [agent.token, ''].map((token) =>
    open(token, 'shop-sidecar-proxy', { userAgent: 'gRPC' }),
  );
  for (const peer of peers) {
    peer.ask('Secret', 'leaf');
    peer.ask('Listener', 'shop');
    peer.ask('Endpoints', list);
    await expect
      .poll(() => [...peer.resources.keys()].sort())
      .toEqual([`Endpoints ${list}`, 'Listener shop']);
  }
  expect(peers.map((peer) => peer.textOf(`Endpoints ${list}`).includes('127.0.0.1'))).toEqual([
    true,
    false,
  ]);
});

test('a configuration that Envoy refuses shows in explain while the stream lasts', async () => {
  await register('queue');
  const peer = openSidecar(agent.token, 'queue');
  peer.refusals.set('Listener', 'cannot bind');
  const explained = () => api('GET', 'internal/explain/queue');
  await expect.poll(explained).toContain('Envoy refuses Listener: cannot bind');
  peer.stream.end();
  await once(peer.stream, 'close');
  await expect.poll(explained).not.toContain('Envoy refuses');
});

test('a wrong method or frame ends its stream with the cause', async () => {
  const refused = open('', 'a', { method: 'Delta' });
  refused.ask('Cluster');
  expect(await refused.ended).toMatch(/^12 .*konsul connect envoy/);
  // The peer never ends its half.
  await expect.poll(() => refused.stream.destroyed).toBe(true);
  const frames = {
    compressed: '0100000000',
    'may have': '00ffffffff',
    'cannot be read': '00000000021aff',
  };
  for (const [reason, hex] of Object.entries(frames)) {
    const peer = open('', 'a');
    peer.stream.write(Buffer.from(hex, 'hex'));
    expect(await peer.ended).toMatch(new RegExp(`^3 .*${reason}`));
  }
});

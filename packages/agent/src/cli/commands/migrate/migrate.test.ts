import { Buffer } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { inFederation } from '../../../../test/federation/simulated-calls.js';
import { hostAt } from '../../../../test/support/agent-commands.js';
import { consulSnapshot } from '../../../../test/support/consul-snapshot.js';
import { FakeConfigHost } from '../../../config/testing/fake-config-host.js';
import { FakeHost } from '../../testing/fake-host.js';

const SNAPSHOT = new URL('../../../../test/fixtures/consul-1.7.3.snap', import.meta.url);
const self = (GRPCPort: number = -1): object => ({
  Config: { Version: '1.7.3', Datacenter: 'dc1' },
  DebugConfig: { GRPCPort },
});

/** Lets a host answer some paths itself. Requests to the host `konsul` are passed on unchanged. */
function answering(host: FakeHost, answers: Readonly<Record<string, object>>): FakeHost {
  const { http } = host;
  host.http = async (request) => {
    const answer = request.url.hostname === 'konsul' ? undefined : answers[request.url.pathname];
    if (answer === undefined) return await http(request);
    const body = answer instanceof Uint8Array ? answer : Buffer.from(JSON.stringify(answer));
    return { status: 200, headers: {}, body };
  };
  return host;
}

function consulWith(snapshot: Uint8Array, grpcPort?: number): FakeHost {
  return answering(new FakeHost(), {
    '/v1/agent/self': self(grpcPort),
    '/v1/snapshot': snapshot,
    '/v1/catalog/datacenters': ['dc1'],
  });
}

test('the check names Envoy, legacy tokens, idle entries and refused keys of the configuration', async () => {
  const host = consulWith(readFileSync(SNAPSHOT), 8502);
  host.files['c.hcl'] = 'data_dir = "d"\nauto_config { enabled = true }';
  const { code, stdout } = await host.run('migrate', 'check', '-format=json', 'c.hcl');
  expect(code).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({
    Problems: [
      expect.stringMatching(/^c\.hcl.*auto_config/),
      expect.stringContaining('it is a legacy token'),
    ],
    Notes: expect.arrayContaining([
      expect.stringContaining('Keys below global/'),
      expect.stringContaining('"web-sidecar-proxy" seems to be Envoy: set xds { enabled = true }'),
      expect.stringContaining('service-router "web" is in effect, but only Envoy'),
    ]),
  });
});

test('the check names an open server port and a missing default policy, and still lists the rest', async () => {
  const problemsOf = async (hcl: string, env = {}): Promise<readonly string[]> => {
    const host = Object.assign(consulWith(consulSnapshot([])), { env });
    host.files['c.hcl'] = `server = true, ${hcl}`;
    const { stdout } = await host.run('migrate', 'check', '-format=json', 'c.hcl');
    const { Problems, Notes } = JSON.parse(stdout);
    return [...Problems, ...Notes.filter((note: string) => note.includes('two servers'))];
  };
  const port = expect.stringMatching(/^server: .*Before the move, .*KONSUL_INSECURE=true/);
  expect(await problemsOf('bootstrap_expect = 2, acl { enabled = true }')).toEqual([
    expect.stringMatching(/^acl.default_policy: .*write default_policy = "allow"/),
    port,
    expect.stringContaining('two servers survive no failure'),
  ]);
  expect(await problemsOf('auto_config { enabled = true }')).toEqual([
    expect.stringContaining('auto_config'),
    port,
  ]);
  expect(await problemsOf('datacenter = "dc1"', { KONSUL_INSECURE: 'true' })).toEqual([]);
});

test('the check and validate warn of a cache_max_age that would end old DNS answers early', async () => {
  const host = consulWith(consulSnapshot([]));
  host.files['c.hcl'] = 'data_dir = "d"\ndns_config { use_cache = true, cache_max_age = "5m" }';
  const warning = 'dns_config.cache_max_age: names stop resolving at most 300s into an outage';
  const checked = await host.run('migrate', 'check', 'c.hcl');
  expect([checked.code, checked.stdout]).toEqual([0, expect.stringContaining(warning)]);
  const validated = await host.run('validate', 'c.hcl');
  expect([validated.code, validated.stderr]).toEqual([0, expect.stringContaining(warning)]);
});

test('the check calls those proxies a problem that Envoy cannot run here', async () => {
  const registered = (Service: string, Kind: string, more: object = {}) => {
    const settings = { DestinationServiceName: 'web', ...more };
    const instance = { ID: Service, Service, Kind, Port: 1, Proxy: settings };
    return [0, { Node: 'n', Address: '10.0.0.1', Service: instance }] as const;
  };
  const { stdout } = await consulWith(
    consulSnapshot([
      registered('a', 'connect-proxy', { Config: { protocol: 'http', handshake_timeout_ms: 5 } }),
      registered('b', 'connect-proxy', { Mode: 'transparent' }),
      registered('c', 'connect-proxy', { Config: { envoy_public_listener_json: '{}' } }),
      registered('d', 'ingress-gateway'),
    ]),
  ).run('migrate', 'check', '-format=json');
  const { Problems, Notes } = JSON.parse(stdout);
  expect(Problems).toEqual([
    expect.stringMatching(/"b" seems to be Envoy.*No proxy acts on its Mode$/),
    expect.stringMatching(/"c".*No proxy acts on its Config.envoy_public_listener_json$/),
    'ingress-gateway "d" is Envoy, which Konsul configures only as a sidecar',
  ]);
  expect(Notes).toContainEqual(expect.stringMatching(/"a" may be Envoy.*"konsul connect proxy"/));
  expect(Notes).toContainEqual(expect.stringMatching(/"a".* its Config.handshake_timeout_ms$/));
});

test('the check names peers, namespaces and auth methods, and passes plain data', async () => {
  const key = [2, { Key: 'a' }] as const;
  const clean = await consulWith(consulSnapshot([key])).run('migrate', 'check');
  expect([clean.code, clean.stdout.split('\n')[1]]).toEqual([0, 'No problem was found.']);
  const { stdout } = await consulWith(
    consulSnapshot([
      [2, { Key: 'b', Namespace: 'team' }],
      [27, { Name: 'aws', Type: 'aws-iam' }],
      [35, new Uint8Array([1])],
    ]),
  ).run('migrate', 'check');
  expect(stdout.split('\n').slice(1, -1)).toEqual([
    'Problem: Left out auth method "aws": Konsul has no type aws-iam',
    'Problem: Left out key "b": it belongs to namespace "team"',
    'Problem: Left out 1 record of "Peering": Konsul has no peering',
    'Problems: 3',
  ]);
});

test('the check names the auth methods that need an audience', async () => {
  const Config = { OIDCDiscoveryURL: 'https://issuer.example' };
  const { stdout } = await consulWith(
    consulSnapshot([
      [27, { Name: 'any', Type: 'jwt', Config }],
      [27, { Name: 'bound', Type: 'jwt', Config: { ...Config, BoundAudiences: ['konsul'] } }],
      [27, { Name: 'keys', Type: 'jwt', Config: { JWKSURL: 'https://issuer.example/keys' } }],
    ]),
  ).run('migrate', 'check');
  expect(stdout.split('\n').slice(1, -1)).toEqual([
    expect.stringMatching(/^Problem: auth method "any" has OIDCDiscoveryURL and no BoundAudiences/),
    'Problems: 1',
  ]);
});

test('the check names the stored services and checks that Konsul cannot use', async () => {
  const stored = (CheckID: string, type: object): string =>
    JSON.stringify({ Check: { CheckID, Name: CheckID }, ChkType: { Interval: 1e9, ...type } });
  const problemsOf = async (...words: string[]): Promise<unknown> => {
    const host = consulWith(consulSnapshot([]));
    host.configHost = new FakeConfigHost({
      'c.hcl': 'data_dir = "/consul"',
      'bare.hcl': 'node_name = "a"',
      '/consul/node-id': '',
      [`/consul/services/${'a'.repeat(32)}`]: '{"Token":"secret","Service":{"ID":"web","Se',
      [`/consul/checks/${'b'.repeat(32)}`]: stored('fine', { TCP: 'db:1', Timeout: -1 }),
      [`/consul/checks/${'c'.repeat(32)}`]: stored('disk', { ScriptArgs: ['true'] }),
    });
    return JSON.parse((await host.run('migrate', 'check', '-format=json', ...words)).stdout)
      .Problems;
  };
  const web = expect.stringMatching(/service "web" would be critical.*not valid JSON$/);
  const disk = expect.stringMatching(/check "disk" would be critical.*Scripts are disabled/);
  expect(await problemsOf('c.hcl')).toEqual([web, disk]);
  expect(await problemsOf('-data-dir=/consul', 'bare.hcl')).toEqual([web, disk]);
  expect(await problemsOf('bare.hcl')).toEqual([]);
  expect(await problemsOf('-data-dir=/consul')).toEqual([web]);
  expect(await problemsOf('-data-dir=/other')).toEqual([
    expect.stringContaining('not a Consul data directory'),
  ]);
});

test('the check reads all datacenters, and prints their order with the primary first', async () => {
  const legacy = [17, { Description: 'old', Rules: 'acl = "read"' }] as const;
  const agents = [
    17,
    { AccessorID: 'aaaaaaaa-aaaa-4aaa-8aaa-aaaaaaaaaaaa', SecretID: 'agents' },
  ] as const;
  const snapshots: Record<string, Uint8Array> = {
    west: consulSnapshot([legacy, agents, [2, { Key: 'global/db', Value: '1' }]]),
    east: consulSnapshot([legacy, [2, { Key: 'global/db', Value: '2' }]]),
  };
  const host = new FakeHost({
    'GET /v1/agent/self': {
      Config: { Version: '1.7.3', Datacenter: 'west' },
      DebugConfig: { PrimaryDatacenter: 'west' },
    },
    'GET /v1/catalog/datacenters': ['north', 'west', 'east'],
    'GET /v1/snapshot?dc=west': { status: 200, text: snapshots['west'] },
    'GET /v1/snapshot?dc=east': { status: 200, text: snapshots['east'] },
    'GET /v1/snapshot?dc=north': { status: 500, text: 'No path to datacenter' },
    'GET /v1/acl/replication?dc=east': { Running: true, ReplicationType: 'policies' },
  });
  host.files['c.hcl'] =
    'server = true, datacenter = "west", acl { enabled = true, default_policy = "deny", tokens { agent = "agents" } }';
  host.env['KONSUL_INSECURE'] = 'true';
  const { stdout } = await host.run('migrate', 'check', '-format=json', 'c.hcl');
  expect(JSON.parse(stdout)).toMatchObject({
    Order: ['west', 'east', 'north'],
    Problems: [
      expect.stringMatching(/^west: .*legacy token/),
      expect.stringMatching(/^east: Keys below global.*"global\/db"$/),
      expect.stringMatching(/^east: It does not replicate tokens/),
      expect.stringMatching(/^north: .*No path to datacenter/),
    ],
    Notes: expect.arrayContaining([
      expect.stringContaining('cannot register the service konsul-global-data'),
    ]),
  });
});

test("the comparison accepts Consul's forms of entries, ports and rules, and a secondary's old copies", () =>
  inFederation({}, async ({ federation, dc2 }) => {
    const Rules = 'namespace "default" {\n  key "a" { policy = "deny" }\n}';
    const policy = { ID: '11111111-1111-4111-8111-111111111111', Name: 'closed', Rules };
    const files = { 'c.snap': consulSnapshot([[19, policy]]) };
    const run = (line: string, answers: Record<string, object> = {}) => {
      const host = Object.assign(hostAt(federation.agent('dc2')), { files });
      host.env = { CONSUL_HTTP_TOKEN: federation.token };
      return answering(host, answers).run(...line.split(' '));
    };
    expect((await run('snapshot import c.snap')).code).toBe(0);
    const Service = {
      ID: 'web',
      Service: 'web',
      Ports: [{ Name: 'http', Port: 80, Default: true }],
    };
    await dc2.ok('PUT catalog/register', { Node: 'n', Address: '10.0.0.1', Service });
    await dc2.ok('PUT config', { Kind: 'mesh', AllowEnablingPermissiveMutualTLS: true });
    const Weights = { Passing: 1, Warning: 1 };
    const token = { AccessorID: 'deleted', SecretID: 's' };
    const recorded = await run('migrate record c.json', {
      '/v1/agent/self': { Config: { Datacenter: 'dc2', PrimaryDatacenter: 'dc1' } },
      '/v1/catalog/node/n': {
        Node: { Node: 'n' },
        Services: { web: { ...Service, Port: 0, Weights } },
      },
      '/v1/config/mesh': [{ Kind: 'mesh', AllowEnablingPermissiveMutualTLS: true }],
      [`/v1/acl/policy/${policy.ID}`]: policy,
      '/v1/acl/tokens': [token],
      '/v1/acl/token/deleted': token,
    });
    const { code, stdout, stderr } = await run('migrate verify c.json');
    expect([recorded.stderr, stderr]).toEqual(['', '']);
    expect(stdout.match(/^ .*/gm)).toEqual([
      '  The primary lacks these, or has another version: "deleted"',
    ]);
    expect(code).toBe(0);
  }));

test('the comparison names each missing or changed object, and refuses to compare a program with itself', () =>
  inFederation({ datacenters: ['dc1'] }, async ({ federation, dc1, until }) => {
    const files = { 'c.snap': readFileSync(SNAPSHOT) };
    const run = (line: string, isConsul: boolean = false): ReturnType<FakeHost['run']> => {
      const host = hostAt(federation.agent('dc1'), federation.world.clock.wallMs());
      host.files = files;
      host.env = { CONSUL_HTTP_TOKEN: federation.token };
      return answering(host, isConsul ? { '/v1/agent/self': self() } : {}).run(...line.split(' '));
    };
    await run('snapshot import c.snap');
    // The server adds a check of its own for global data, a while later.
    await until(async () => (await dc1.ok<unknown[]>('GET health/state/any')).length === 11);
    expect((await run('migrate record c.json')).stderr).toContain('this is Konsul');
    expect(await run('migrate record c.json', true)).toMatchObject({ code: 0, stderr: '' });
    expect(JSON.stringify(files)).not.toContain('00000000c0de');
    expect((await run('migrate verify c.json', true)).stderr).toContain('this is Consul');
    const live = await run('migrate verify -http-addr=konsul -consul-addr=consul', true);
    expect([live.code, live.stdout]).toEqual([0, (await run('migrate verify c.json')).stdout]);
    expect(live.stdout).toMatch(/node: 5 of 5 equal\nservice: 6 of 6 equal\ncheck: 11 of 11 equal/);
    expect(live.stdout).toMatch(/\nAll \d+ objects of Consul are equal here\.\n$/);

    await dc1.ok('PUT kv/app/flags?flags=18446744073709551614', 'x');
    await dc1.ok('PUT kv/more', 'x');
    await dc1.ok('DELETE connect/intentions/exact?source=web&destination=db');
    const { code, stdout } = await run('migrate verify c.json');
    expect(stdout).toContain(
      'key: 2 of 3 equal, 1 only in Konsul\n  "app/flags" differs in Flags, ModifyIndex\n',
    );
    expect(stdout).toContain('intention: 1 of 2 equal\n  "web => db" is missing\n');
    expect([code, stdout.split('\n').at(-2)]).toEqual([1, 'Differences: 2']);
  }));

/** Compares two agents that have only these objects. */
async function compared(
  consul: Readonly<Record<string, object>>,
  konsul: Readonly<Record<string, object>>,
): ReturnType<FakeHost['run']> {
  const host = new FakeHost();
  host.http = async ({ url }) => {
    const answers: Readonly<Record<string, object>> =
      url.hostname === 'konsul'
        ? { ...konsul, 'agent/self': { Config: { KonsulVersion: '1' } } }
        : { ...consul, 'agent/self': self() };
    const body = Buffer.from(JSON.stringify(answers[url.pathname.slice('/v1/'.length)] ?? []));
    return { status: 200, headers: {}, body };
  };
  return await host.run('migrate', 'verify', '-http-addr=konsul', '-consul-addr=consul');
}

const withToken = (fields: object): Record<string, object> => ({
  'acl/tokens': [{ AccessorID: 'a' }],
  'acl/token/a': { AccessorID: 'a', SecretID: 's', ...fields },
});
const EXPIRING = withToken({ ExpirationTime: '2026-01-01T13:00:00.123456789+01:00' });
const intention = { SourceName: 'web', DestinationName: 'db', Action: 'allow' };
const critical = { Node: 'n', CheckID: 'c', Status: 'critical' };
const STUCK = {
  'health/state/any': [{ ...critical, Output: 'The agent cannot run this check: why' }],
};

test.each([
  ['"n/c" is critical because its agent', { 'health/state/any': [critical] }, STUCK],
  ['Differences: 1', {}, STUCK],
  ['"a" differs in ExpirationTime', EXPIRING, withToken({})],
  ['All 1 objects', EXPIRING, withToken({ ExpirationTime: '2026-01-01T12:00:00.123Z' })],
  ['"a" differs in AuthMethod', withToken({ AuthMethod: 'ci' }), withToken({})],
  [
    '"r" differs in BindVars',
    { 'acl/binding-rules': [{ ID: 'r', BindVars: { Name: 'web' } }] },
    { 'acl/binding-rules': [{ ID: 'r', BindVars: { Name: 'db' } }] },
  ],
  [
    '"east/web => db" is missing',
    { 'connect/intentions': [{ ...intention, SourcePeer: 'east' }] },
    { 'connect/intentions': [intention] },
  ],
  [
    '"n" differs in Meta',
    { 'catalog/nodes': [{ Node: 'n', Meta: { Namespace: 'shop' } }] },
    { 'catalog/nodes': [{ Node: 'n', Meta: {} }] },
  ],
  ['"12345678..." is missing', { query: [{ ID: '12345678-secret' }] }, {}],
])('the comparison says: %s', async (text, consul, konsul) => {
  expect((await compared(consul, konsul)).stdout).toContain(text);
});

test('the comparison refuses a token that may not read the secrets', async () => {
  const hidden = withToken({ SecretID: '<hidden>' });
  const { code, stderr } = await compared(hidden, hidden);
  expect([code, stderr]).toEqual([1, expect.stringContaining('use a management token')]);
});

test('a snapshot in place of the record is neither overwritten nor read', async () => {
  const host = consulWith(consulSnapshot([]));
  const snapshot = readFileSync(SNAPSHOT);
  host.files['c.snap'] = snapshot;
  for (const command of ['record', 'verify']) {
    const { code, stderr } = await host.run('migrate', command, 'c.snap');
    expect([code, host.files['c.snap']]).toEqual([1, snapshot]);
    expect(stderr).toContain(command === 'record' ? 'c.snap exists' : 'c.snap was not written by');
  }
});

test("Consul's bare refusal comes with the flags for a token", async () => {
  const host = new FakeHost();
  host.http = async () => ({ status: 403, headers: {}, body: Buffer.from('Permission denied') });
  expect((await host.run('migrate', 'check')).stderr).toMatch(/denied.*management token.*-token/);
});

import { Buffer } from 'node:buffer';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { AclHarness } from '../../../../test/http/acl-harness.js';
import { parse } from '../../../../test/http/http-harness.js';
import { type ConsulValue, consulSnapshot } from '../../../../test/support/consul-snapshot.js';
import { FakeHost } from '../../testing/fake-host.js';

type Json = Readonly<Record<string, unknown>>;

const uuid = (digit: string): string => '00000000-0000-4000-8000-000000000000'.replace(/0/g, digit);
const [POLICY, ROLE, RULE, GONE] = ['1', '2', '3', '9'].map(uuid);
const [ACCESSOR, SECRET] = ['a', 'b'].map(uuid);
const MANAGEMENT = '00000000-0000-0000-0000-000000000001';
const ANONYMOUS = '00000000-0000-0000-0000-000000000002';
const NOW_MS = Date.parse('2026-01-01T00:00:00Z');

/** A time in Go's binary format. */
function time(text: string): Uint8Array {
  const bytes = Buffer.alloc(15, 0xff);
  bytes[0] = 1;
  bytes.writeBigInt64BE(BigInt(Date.parse(text) / 1000) + 62_135_596_800n, 1);
  bytes.writeUInt32BE(0, 9);
  return bytes;
}

const link = (ID: string | undefined): ConsulValue => ({ ID: ID ?? '', Name: '' });
const token = (accessor: string, changes: { readonly [field: string]: ConsulValue }) =>
  [
    17,
    { AccessorID: accessor, SecretID: `secret-${accessor}`, Policies: null, ...changes },
  ] as const;

/**
 * Records in the order in which Consul writes them: tokens before the policies and roles that they
 * refer to.
 */
const records: readonly (readonly [number, ConsulValue])[] = [
  token(ACCESSOR ?? '', {
    SecretID: SECRET ?? '',
    Description: 'web',
    Policies: [link(POLICY), link(GONE)],
    Roles: [link(ROLE)],
    ServiceIdentities: [{ ServiceName: 'web', Datacenters: null }],
    Local: false,
    AuthMethod: 'ci',
    ExpirationTime: time('2026-01-01T12:00:00Z'),
    ExpirationTTL: 0,
    CreateTime: time('2025-12-31T23:00:00Z'),
    Hash: new Uint8Array([1]),
  }),
  token(uuid('c'), { SecretID: 'made-by-hand', Policies: [link(MANAGEMENT)], Local: true }),
  token(uuid('d'), { ExpirationTime: time('2025-12-31T00:00:00Z') }),
  token('', { Rules: 'key "" { policy = "read" }' }),
  token(uuid('e'), { Namespace: 'team' }),
  token(ANONYMOUS, { SecretID: 'anonymous' }),
  [19, { ID: MANAGEMENT, Name: 'global-management', Rules: 'x' }],
  [19, { ID: POLICY ?? '', Name: 'web', Rules: 'key "a" { policy = "read" }', Datacenters: null }],
  [23, { ID: ROLE ?? '', Name: 'ops', Description: '', Policies: [link(POLICY)] }],
  [
    25,
    {
      ID: RULE ?? '',
      AuthMethod: 'ci',
      Selector: '',
      BindType: 'service',
      BindName: 'web',
      BindVars: null,
    },
  ],
  [25, { ID: GONE ?? '', AuthMethod: 'sso', BindType: 'service', BindName: 'web' }],
  [
    27,
    { Name: 'ci', Type: 'jwt', MaxTokenTTL: 3_600_000_000_000, Config: { JWKSURL: 'https://ci' } },
  ],
  [27, { Name: 'sso', Type: 'oidc', Config: {} }],
];

let acl: AclHarness;

beforeEach(async () => {
  acl = await new AclHarness().start();
});
afterEach(() => acl.stop());

/** Runs the import command for this snapshot against the test's HTTP API. */
async function importing(
  snapshot: Buffer,
  secret: string = acl.root,
): Promise<Awaited<ReturnType<FakeHost['run']>>> {
  const host = new FakeHost();
  const real = Object.assign(host, {
    wallMs: () => NOW_MS,
    http: async ({ method = 'GET', url, body }: Parameters<FakeHost['http']>[0]) => {
      const sent = body === undefined ? undefined : JSON.parse(String(body));
      const answer = await acl.call(method, `${url.pathname}${url.search}`, sent, secret);
      return { status: answer.status, headers: {}, body: Buffer.from(answer.body) };
    },
  });
  real.files['c.snap'] = snapshot;
  return await real.run('snapshot', 'import', 'c.snap');
}

const read = async (path: string): Promise<Json> => parse(await acl.call('GET', path)) as Json;

test('policies, roles and tokens are imported unchanged, and a second import changes nothing', async () => {
  const { code, stdout, stderr } = await importing(consulSnapshot(records));
  expect(stderr).toBe('');
  expect([code, stdout.split('\n').slice(1)]).toEqual([
    0,
    [
      'Imported policies: 1, roles: 1, auth methods: 1, binding rules: 1, tokens: 2',
      'Left out records of peers, namespaces and partitions: 1, auth methods of type oidc: 1, ' +
        'binding rules of auth methods that are not here: 1, expired tokens: 1, legacy tokens: 1',
      '',
    ],
  ]);
  expect(await read(`/v1/acl/token/${ACCESSOR}`)).toMatchObject({
    SecretID: SECRET,
    Description: 'web',
    Policies: [{ ID: POLICY, Name: 'web' }],
    Roles: [{ ID: ROLE, Name: 'ops' }],
    ServiceIdentities: [{ ServiceName: 'web' }],
    Local: false,
    AuthMethod: 'ci',
    CreateTime: '2025-12-31T23:00:00.000Z',
    ExpirationTime: '2026-01-01T12:00:00.000Z',
  });
  expect(await read('/v1/acl/auth-method/ci')).toMatchObject({ MaxTokenTTL: '1h0m0s' });
  expect(await read(`/v1/acl/binding-rule/${RULE}`)).toMatchObject({ BindName: 'web' });
  // A secret that is no UUID must be accepted: older releases of Consul allowed any text.
  expect((await acl.call('GET', '/v1/acl/tokens', undefined, 'made-by-hand')).status).toBe(200);
  const before = acl.holder.state;
  expect((await importing(consulSnapshot(records))).stdout).toBe(stdout);
  expect(acl.holder.state).toBe(before);
});

test('nobody gets or loses rights because an imported item has the same name or secret as an existing one', async () => {
  const own = await acl.made('/v1/acl/policy', {
    Name: 'web',
    Rules: 'key "b" { policy = "read" }',
  });
  const held = await acl.made('/v1/acl/token', { SecretID: SECRET });
  const { code, stdout } = await importing(consulSnapshot(records));
  expect(code).toBe(0);
  expect(stdout).toContain('The policy "web" is called "web-imported" here');
  expect(stdout).toContain(`Left out token "${ACCESSOR}": token "${held['AccessorID']}" has its`);
  expect(await read(`/v1/acl/policy/${own['ID']}`)).toMatchObject({
    Name: 'web',
    Rules: own['Rules'],
  });
  expect(await read(`/v1/acl/role/${ROLE}`)).toMatchObject({
    Policies: [{ ID: POLICY, Name: 'web-imported' }],
  });
});

test('callers without a token keep the rights that they had', async () => {
  const services = [{ ServiceName: 'web', Datacenters: null }];
  const anonymous = { SecretID: 'anonymous', ServiceIdentities: services, Local: false };
  expect(await importing(consulSnapshot([token(ANONYMOUS, anonymous)]))).toMatchObject({ code: 0 });
  // If a token has no rights in the snapshot, the import leaves its existing rights in this cluster
  // unchanged.
  await importing(consulSnapshot([token(ANONYMOUS, { SecretID: 'anonymous' })]));
  expect(await read(`/v1/acl/token/${ANONYMOUS}`)).toMatchObject({
    SecretID: 'anonymous',
    ServiceIdentities: [{ ServiceName: 'web' }],
  });
});

test('policies that cannot be read here are named, together with everything that depends on them', async () => {
  const { code, stdout, stderr } = await importing(
    consulSnapshot([
      token(uuid('c'), { Policies: [link(POLICY)] }),
      token(uuid('d'), { SecretID: '<hidden>' }),
      [19, { ID: POLICY ?? '', Name: 'web', Rules: 'acl = "all"' }],
    ]),
  );
  expect([code, stdout.split('\n').length]).toEqual([1, 2]);
  expect(stderr).toMatch(/^Left out policy "web": .*acl/);
  expect(stderr).toContain(`Left out token "${uuid('c')}": No such ACL policy`);
  expect(stderr).toContain(`Left out token "${uuid('d')}": Invalid Token: SecretID is no secret`);
});

test('a caller without the right to change access control gets the reason', async () => {
  const { code, stderr } = await importing(consulSnapshot(records), 'unknown');
  expect([code, stderr]).toEqual([
    1,
    'Left out policies: 1, roles: 1, auth methods: 1, binding rules: 1, tokens: 2: ACL not found\n',
  ]);
});

test('policies and tokens are left out while access control is off, with a message', async () => {
  const host = new FakeHost({
    'PUT /v1/acl/import/policy': { status: 401, text: 'ACL support disabled' },
  });
  host.files['c.snap'] = consulSnapshot(records);
  const { code, stdout } = await host.run('snapshot', 'import', 'c.snap');
  expect(code).toBe(0);
  expect(stdout).toMatch(/\nLeft out policies: 1, .*, tokens: 3: ACL support disabled\n$/);
});

import { Buffer } from 'node:buffer';
import { expect, test } from 'vitest';
import { type DatacenterCalls, inFederation } from '../../../../test/federation/simulated-calls.js';
import { hostAt } from '../../../../test/support/agent-commands.js';
import { type ConsulValue, consulSnapshot } from '../../../../test/support/consul-snapshot.js';
import type { FakeHost } from '../../testing/fake-host.js';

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

type Import = (file: Buffer, ...flags: string[]) => ReturnType<FakeHost['run']>;

function inCluster(
  play: (dc1: DatacenterCalls, importing: Import) => Promise<void>,
  acl: boolean = true,
): Promise<void> {
  return inFederation({ datacenters: ['dc1'], acl }, ({ federation, dc1 }) =>
    play(dc1, (file, ...flags) => {
      const host = hostAt(federation.agent('dc1'), NOW_MS);
      host.files['c.snap'] = file;
      return host.run('snapshot', 'import', ...flags, 'c.snap');
    }),
  );
}

test('policies, roles and tokens are imported unchanged, and each other object is named', () =>
  inCluster(async (dc1, importing) => {
    const { code, stdout, stderr } = await importing(consulSnapshot(records));
    expect([code, stderr]).toEqual([0, '']);
    expect(stdout.split('\n')).toEqual([
      'Left out auth method "sso": Konsul has no type oidc',
      `Left out binding rule "${GONE}": cannot find auth method with name "sso"`,
      `Left out token "${uuid('d')}": it has expired`,
      'Left out token "": it is a legacy token; give it policies in place of its rules',
      `Left out token "${uuid('e')}": it belongs to namespace "team"`,
      'Imported keys: 0, nodes: 0, services: 0, prepared queries: 0',
      'Imported policies: 1, roles: 1, auth methods: 1, binding rules: 1, tokens: 2',
      '',
    ]);
    expect(await dc1.ok(`GET acl/token/${ACCESSOR}`)).toMatchObject({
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
    expect(await dc1.ok('GET acl/auth-method/ci')).toMatchObject({ MaxTokenTTL: '1h0m0s' });
    expect(await dc1.ok(`GET acl/binding-rule/${RULE}`)).toMatchObject({ BindName: 'web' });
    // A secret that is no UUID must be accepted: older releases of Consul allowed any text.
    await dc1.as('made-by-hand').ok('GET acl/tokens');

    await dc1.ok(`DELETE acl/token/${uuid('c')}`);
    expect((await importing(consulSnapshot(records))).stdout).toContain('was imported before');
    expect((await dc1.as('made-by-hand').ask('GET acl/tokens')).status).toBe(403);
    const before = await dc1.ok(`GET acl/token/${ACCESSOR}`);
    expect((await importing(consulSnapshot(records), '-again')).stdout).toBe(stdout);
    expect(await dc1.ok(`GET acl/token/${ACCESSOR}`)).toEqual(before);
    await dc1.as('made-by-hand').ok('GET acl/tokens');
  }));

test('nobody gets or loses rights because an imported item has the same name or secret as an existing one', () =>
  inCluster(async (dc1, importing) => {
    const Rules = 'key "b" { policy = "read" }';
    const own = await dc1.ok<Json>('PUT acl/policy', { Name: 'web', Rules });
    const held = await dc1.ok<Json>('PUT acl/token', { SecretID: SECRET });
    const { code, stdout } = await importing(consulSnapshot(records));
    expect(code).toBe(0);
    expect(stdout).toContain('Changed policy "web": it is called "web-imported" here');
    expect(stdout).toContain(`token "${ACCESSOR}": token "${held['AccessorID']}" has its secret`);
    expect(await dc1.ok(`GET acl/policy/${own['ID']}`)).toMatchObject({ Name: 'web', Rules });
    expect(await dc1.ok(`GET acl/role/${ROLE}`)).toMatchObject({
      Policies: [{ ID: POLICY, Name: 'web-imported' }],
    });
    expect(await dc1.as(SECRET ?? '').ok('GET acl/token/self')).toEqual(held);
  }));

test('callers without a token keep the rights that they had', () =>
  inCluster(async (dc1, importing) => {
    const services = [{ ServiceName: 'web', Datacenters: null }];
    const anonymous = { SecretID: 'anonymous', ServiceIdentities: services, Local: false };
    const first = await importing(consulSnapshot([token(ANONYMOUS, anonymous)]));
    expect(first).toMatchObject({ code: 0 });
    // A token without rights in the snapshot keeps those that it has in this cluster.
    await importing(consulSnapshot([token(ANONYMOUS, { SecretID: 'anonymous' })]));
    expect(await dc1.ok(`GET acl/token/${ANONYMOUS}`)).toMatchObject({
      SecretID: 'anonymous',
      ServiceIdentities: [{ ServiceName: 'web' }],
    });
  }));

test('policies that cannot be read here are named, together with everything that depends on them', () =>
  inCluster(async (_, importing) => {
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
    expect(stderr).toContain(`Left out token "${uuid('d')}": SecretID is no secret`);
  }));

test('the import asks before it drops the anonymous token, whose other policies may deny', () =>
  inCluster(async (_, importing) => {
    const { code, stdout } = await importing(
      consulSnapshot([
        token(ANONYMOUS, { SecretID: 'anonymous', Policies: [link(POLICY), link(GONE)] }),
        [19, { ID: POLICY ?? '', Name: 'closed', Rules: 'key_prefix "" { policy = "deny" }' }],
        [19, { ID: GONE ?? '', Name: 'unreadable', Rules: 'acl = "all"' }],
      ]),
    );
    expect(code).toBe(1);
    expect(stdout).toContain(`  token "${ANONYMOUS}"\nNothing was changed`);
  }));

test('a caller without the right to change access control gets the reason', () =>
  inCluster(async (_, importing) => {
    const { code, stderr } = await importing(consulSnapshot(records), '-token=unknown');
    expect(code).toBe(1);
    expect(stderr).toMatch(/Nothing was imported.*ACL not found/);
  }));

test('an import into a cluster without access control asks first, and names each token', () =>
  inCluster(async (dc1, importing) => {
    const file = consulSnapshot([...records, [2, { Key: 'secret', Value: 'x' }]]);
    const asked = await importing(file);
    expect([asked.code, await dc1.key('secret')]).toEqual([1, undefined]);
    expect(asked.stdout).toMatch(/drops denials.*\n {2}setting "acl.enabled"\nNothing was changed/);
    const { code, stdout } = await importing(file, '-yes');
    expect([code, (await dc1.key('secret'))?.value]).toEqual([0, 'x']);
    expect(stdout).toContain(`Left out token "${ACCESSOR}": access control is off here`);
  }, false));

const CLOSED = [
  19,
  { ID: POLICY ?? '', Name: 'closed', Rules: 'key_prefix "" { policy = "deny" }' },
] as const;
const OPS = { ID: ROLE ?? '', Name: 'ops', Policies: [link(POLICY)] };
const UNKNOWN_TEMPLATE = { TemplatedPolicies: [{ TemplateName: 'builtin/later' }] };

test.each(['dc1', 'dc2'] as const)(
  'a local token is left out and named in %s if it would lose a policy or role',
  (name) =>
    inFederation({}, async (scenario) => {
      const local = { Local: true, ServiceIdentities: [{ ServiceName: 'web' }] };
      const host = hostAt(scenario.federation.agent(name), NOW_MS);
      host.files['c.snap'] = consulSnapshot([
        token(uuid('c'), { ...local, Policies: [link(GONE)] }),
        token(uuid('d'), { ...local, Roles: [link(ROLE)] }),
        token(uuid('e'), { ...local, ...UNKNOWN_TEMPLATE }),
        token(uuid('f'), { ...local, Policies: [link(POLICY)] }),
        CLOSED,
        [19, { ID: GONE ?? '', Name: 'unreadable', Rules: 'acl = "all"' }],
        [23, { ...OPS, ...UNKNOWN_TEMPLATE }],
      ]);
      const { code, stderr } = await host.run('snapshot', 'import', '-yes', 'c.snap');
      const statuses: number[] = [];
      for (const id of ['c', 'd', 'e', 'f'].map(uuid)) {
        statuses.push((await scenario[name].as(`secret-${id}`).ask('GET acl/token/self')).status);
      }
      expect([code, statuses]).toEqual([1, [403, 403, 403, 200]]);
      expect(stderr.match(/(?<=^Left out token ")\w/gm)).toEqual(['c', 'd', 'e']);
    }),
);

test('a secondary gets no local token before the policies of that token have arrived', () =>
  inFederation({}, async ({ federation, dc2, inSync, whileDc2Lags }) => {
    const atPrimary = hostAt(federation.agent('dc1'));
    const atSecondary = hostAt(federation.agent('dc2'));
    const host = Object.assign(hostAt(federation.agent('dc2'), NOW_MS), {
      http: (request: Parameters<FakeHost['http']>[0]) =>
        (request.url.searchParams.get('dc') === 'dc1' ? atPrimary : atSecondary).http(request),
    });
    const local = token(uuid('c'), { Local: true, Policies: [link(POLICY)] });
    host.files['c.snap'] = consulSnapshot([local, CLOSED]);
    const self = () => dc2.as(`secret-${uuid('c')}`).ask('GET acl/token/self');
    await whileDc2Lags(async () => {
      const { code, stderr } = await host.run('snapshot', 'import', 'c.snap');
      expect([code, (await self()).status]).toEqual([1, 403]);
      expect(stderr).toMatch(
        /run the command again.*policies and roles of dc1 have not reached dc2/,
      );
    });
    await inSync();
    expect((await host.run('snapshot', 'import', 'c.snap')).code).toBe(0);
    expect((await self()).json()).toMatchObject({ Policies: [{ Name: 'closed' }] });
  }));

test.each([
  ['the role is left out', { role: UNKNOWN_TEMPLATE, rule: {} }, 'role "ops"'],
  ['its rule is left out', { role: {}, rule: { Selector: '(' } }, `binding rule "${RULE}"`],
  ['the role is renamed', { role: { Name: 'taken' }, rule: { BindName: 'taken' } }, 'role "taken"'],
])('the import asks before logins lose a role that denies, because %s', (_, changes, subject) =>
  inCluster(async (dc1, importing) => {
    await dc1.ok('PUT acl/role', { Name: 'taken' });
    const rule = { ID: RULE ?? '', AuthMethod: 'ci', BindType: 'role', BindName: 'ops' };
    const { code, stdout } = await importing(
      consulSnapshot([
        CLOSED,
        [23, { ...OPS, ...changes.role }],
        [25, { ...rule, ...changes.rule }],
        [25, { ...rule, ID: GONE ?? '', AuthMethod: 'sso' }],
        ...records.filter(([type]) => type === 27),
      ]),
    );
    expect(code).toBe(1);
    expect(stdout).toContain(`than in Consul:\n  ${subject}\nNothing was changed`);
  }),
);

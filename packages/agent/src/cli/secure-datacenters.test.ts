import { X509Certificate } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { createAgentCertificate } from '../certificates/agent-certificates.js';
import { pathLengthOf } from '../certificates/issue.js';
import type { AgentConfig } from '../config/agent-config.js';
import { changedKeys } from '../config/changed-keys.js';
import { loadConfig } from '../config/load-config.js';
import type { SecurityFile } from '../config/security-file-fields.js';
import { FakeHost } from './testing/fake-host.js';

const ROOT = 'konsul-root.json';
const SERVER = 'konsul-dc1-server.json';
const CLIENT = 'konsul-dc1-client.json';
const OTHER = 'konsul-dc2-server.json';

async function secured(...flags: string[]): Promise<FakeHost> {
  const host = new FakeHost();
  expect(await host.run('secure', 'init', ...flags)).toMatchObject({ code: 0 });
  return host;
}

const fileOf = (host: FakeHost, name: string): SecurityFile => JSON.parse(String(host.files[name]));

function load(host: FakeHost, name: string, more = 'server = true'): Promise<AgentConfig> {
  const hcl = [`security_file = "${name}" data_dir = "/data" ${more}`];
  return loadConfig({ hcl }, { host: host.configHost });
}

function sharedFields(one: SecurityFile, other: SecurityFile): string[] {
  const values = Object.values(other).filter((value) => typeof value === 'string');
  return Object.entries(one).flatMap(([name, value]) => (values.includes(value) ? [name] : []));
}

function issue(host: FakeHost, name: string, datacenter: string) {
  const { certificate: certificatePem, key: privateKeyPem } = fileOf(host, name);
  return createAgentCertificate(
    { role: 'server', datacenter, domain: 'consul' },
    { certificatePem, privateKeyPem },
    { nowMs: host.wallMs(), days: 1 },
  );
}

const isSignedBy = (pem: string, issuer: string): boolean =>
  new X509Certificate(pem).verify(new X509Certificate(issuer).publicKey);

describe('secure check', () => {
  const ACME = 'konsul-acme-server.json';

  it('passes members, also of a primary that began alone', async () => {
    const host = await secured();
    await host.run('secure', 'init', '-datacenter=dc2', '-primary=dc1');
    expect(await host.run('secure', 'check', SERVER, OTHER)).toMatchObject({ code: 0 });
    expect(await host.run('secure', 'check', OTHER, SERVER)).toMatchObject({ code: 0 });
  });

  it.each([
    [[], 'was written without -primary'],
    [['-primary=acme'], 'is for the federation of acme'],
  ])('refuses a datacenter written with %j', async (flags, reason) => {
    const host = await secured('-datacenter=dc1,dc2', '-primary=dc1');
    await host.run('secure', 'init', '-datacenter=acme', ...flags);
    const { code, stderr } = await host.run('secure', 'check', SERVER, OTHER, ACME);
    expect(code).toBe(1);
    expect(stderr).toContain(`${ACME} ${reason}`);
    expect(stderr).not.toContain(OTHER);
  });

  it('passes a former tenant after the command that it names', async () => {
    const host = await secured('-datacenter=dc1,acme');
    const { stderr } = await host.run('secure', 'check', SERVER, ACME);
    const [, line = ''] = /"konsul (secure federate [^"]+)"/.exec(stderr) ?? [];
    expect(await host.run(...line.split(' '))).toMatchObject({ code: 0 });
    expect(await host.run('secure', 'check', SERVER, ACME)).toMatchObject({ code: 0 });
  });

  it('refuses the file of another federation with the same names', async () => {
    const flags = ['-datacenter=dc1,dc2', '-primary=dc1'];
    const [host, other] = [await secured(...flags), await secured(...flags)];
    host.files[OTHER] = String(other.files[OTHER]);
    const { code, stderr } = await host.run('secure', 'check', SERVER, OTHER);
    expect([code, stderr]).toEqual([1, expect.stringContaining('no root in common')]);
  });

  it.each([[[SERVER]], [[SERVER, CLIENT]], [[SERVER, OTHER]]])('cannot pass %j', async (paths) => {
    const host = await secured();
    expect((await host.run('secure', 'check', ...paths)).code).not.toBe(0);
  });
});

describe('secure init', () => {
  it('without flags writes the files of dc1, whose clients get no join token', async () => {
    const host = await secured();
    expect(Object.keys(host.files).sort()).toEqual([CLIENT, SERVER, ROOT]);
    expect(fileOf(host, CLIENT)).toMatchObject({ datacenter: 'dc1' });
    expect(fileOf(host, CLIENT).join_token).toBeUndefined();
  });

  it('names the setting and the flag that give an agent its file', async () => {
    const { out } = await secured();
    expect(out).toContain(`security_file = "/etc/konsul/${SERVER}", or with -security-file`);
  });

  it('prints the day on which the CA expires, after three years', async () => {
    const host = await secured();
    const day = new Date(host.wallMs() + 1095 * 86_400_000).toISOString().slice(0, 10);
    expect(host.out).toContain(`expires on ${day}. Before then, run: konsul secure renew`);
  });

  it('datacenters share no secret, and each can sign only its own names', async () => {
    const host = await secured('-datacenter=DC1, dc2', '-datacenter=dc1');
    expect(Object.keys(host.files)).toHaveLength(5);
    const server = fileOf(host, SERVER);
    expect(sharedFields(server, fileOf(host, OTHER))).toEqual(['role', 'domain']);
    expect(sharedFields(server, fileOf(host, CLIENT))).toEqual([
      'datacenter',
      'domain',
      'gossip_key',
      'enrolment_secret',
    ]);
    expect(sharedFields(server, fileOf(host, ROOT))).toEqual(['domain']);
    expect(new X509Certificate(server.certificate).subject).toContain('OU=Konsul datacenter dc1\n');
    expect(pathLengthOf(server.certificate)).toBe(0);
    await issue(host, SERVER, 'dc1');
    await expect(issue(host, SERVER, 'dc2')).rejects.toThrow('name constraints');
    const { tokens } = (await load(host, SERVER)).acl;
    expect(tokens).toMatchObject({ agent: server.server_token, dns: server.dns_token });
    expect(tokens.replication).toBeUndefined();
    expect(host.out).toContain('DNS is open');
  });

  it('a member that is added later gets the tokens of the federation, and keys of its own', async () => {
    const host = await secured(
      '-datacenter=dc1',
      '-primary=DC1',
      '-services=web,db',
      '-domain=Acme.',
    );
    await host.run('secure', 'init', '-datacenter=dc2', '-primary=dc1');
    const first = fileOf(host, SERVER);
    expect(first.services).toEqual(['web', 'db']);
    expect(sharedFields(fileOf(host, OTHER), first).join(' ')).toBe(
      'role domain primary_datacenter wan_gossip_key management_token server_token dns_token',
    );
    expect(await load(host, OTHER)).toMatchObject({
      datacenter: 'dc2',
      primaryDatacenter: 'dc1',
      domain: 'acme.',
      acl: { tokens: { replication: first.management_token } },
      security: { roots: first.roots },
    });
  });

  it("new files give each tenant a quota, which the server's configuration may change", async () => {
    const host = await secured('-datacenter=dc1');
    const quotaWith = async (more = ''): Promise<number> =>
      (await load(host, SERVER, `server = true ${more}`)).limits.tenantMaxBytes;
    expect(await quotaWith()).toBe(16 * 2 ** 20);
    expect(await quotaWith('limits { tenant_max_bytes = 0 }')).toBe(0);
    const { tenant_max_bytes: _, ...older } = fileOf(host, SERVER);
    host.files[SERVER] = JSON.stringify(older);
    expect(await quotaWith()).toBe(0);
  });

  it.each([
    [[], ['web', 'db']],
    [['-services=api'], ['api']],
    [['-services='], []],
  ])('a later member with the flags %j may register %j', async (flags, services) => {
    const host = await secured('-datacenter=dc1', '-primary=dc1', '-services=web,db');
    await host.run('secure', 'init', '-datacenter=dc2', '-primary=dc1', ...flags);
    expect(fileOf(host, OTHER).services).toEqual(services);
  });

  it('prints area blocks that the servers of a hub and its spokes accept', async () => {
    const host = new FakeHost();
    const blocksOf = async (datacenters: string): Promise<string[]> => {
      const before = host.out.length;
      await host.run('secure', 'init', `-datacenter=${datacenters}`, '-primary=dc1');
      return host.out.slice(before).match(/area \{.*\}/g) ?? [];
    };
    expect(await blocksOf('dc1')).toEqual([]);
    const [hub, spoke] = await blocksOf('dc2,dc3');
    const [further] = await blocksOf('dc4');
    expect((await load(host, SERVER, `server = true\n${hub}\n${further}`)).areas).toMatchObject([
      { peerDatacenters: ['dc2', 'dc3'], relayTo: ['*'], retryJoin: [] },
      { peerDatacenters: ['dc4'], relayTo: ['*'], retryJoin: [] },
    ]);
    expect((await load(host, OTHER, `server = true\n${spoke}`)).areas).toMatchObject([
      { peerDatacenters: ['dc1'], relayTo: [], retryJoin: ['dc1.example.com'] },
    ]);
  });

  it('-no-dns makes no token for DNS', async () => {
    const host = await secured('-datacenter=dc1', '-no-dns');
    expect((await load(host, SERVER)).acl.tokens.dns).toBeUndefined();
    expect(host.out).toContain('DNS is closed');
  });

  it.each([
    ['init -datacenter=dc2,Dc1', `${SERVER} already exists`],
    ['init -datacenter=../x', '-datacenter takes names of'],
    ['init -datacenter=dc2,', '-datacenter takes names of'],
    ['init -datacenter=', '-datacenter takes names of'],
    ['init -datacenter=dc2 -services=*', 'exact names of services'],
    ['init -datacenter=dc2 -services=web,consul', 'Only servers register'],
    ['init -datacenter=dc2 -primary=dc3', '-primary needs konsul-dc3-server.json'],
    ['init -datacenter=dc2 -domain=acme', 'was written for the domain "consul"'],
    ['init', `${SERVER} already exists`],
    ['init -shared -no-dns', '-shared excludes -no-dns'],
    ['init -shared -datacenter=dc2', '-shared excludes -datacenter'],
    [`renew ${SERVER} ${ROOT}`, 'is the root file'],
    [`federate -primary=dc1 ${SERVER} ${CLIENT}`, 'is for client agents'],
    [`move -finish -days=1 ${SERVER}`, 'are for the first step'],
    [`move -finish -services=web ${SERVER}`, 'are for the first step'],
    [`move ${SERVER}`, "is not the servers' file"],
  ])('secure %s writes nothing', async (line, reason) => {
    const host = await secured('-datacenter=dc1');
    const before = { ...host.files };
    const stderr = expect.stringContaining(reason);
    expect(await host.run('secure', ...line.split(' '))).toMatchObject({ code: 1, stderr });
    expect(host.files).toEqual(before);
  });

  it('a file in the wrong place is refused, or leads to a warning', async () => {
    const host = await secured('-datacenter=dc1,dc2');
    await expect(load(host, ROOT)).rejects.toThrow('is the root file');
    await expect(load(host, CLIENT)).rejects.toThrow('is for client agents');
    await expect(load(host, CLIENT, 'datacenter = "dc2"')).rejects.toThrow('was written for "dc1"');
    await expect(load(host, CLIENT, 'domain = "acme"')).rejects.toThrow('was written for "consul"');
    expect((await load(host, CLIENT, 'datacenter = "DC1"')).warnings).toEqual([]);
    expect((await load(host, SERVER, '')).warnings[0]).toContain("holds the CA's key");
    const { certificatePem } = await issue(host, OTHER, 'dc2');
    host.files['/data/certificates/agent.pem'] = certificatePem + fileOf(host, OTHER).certificate;
    host.files['k.hcl'] = `security_file = "${SERVER}" data_dir = "/data" server = true`;
    expect(await host.run('validate', 'k.hcl')).toMatchObject({ code: 1 });
    expect(host.err).toContain('is for dc1, but the certificate of this agent');
  });
});

describe('secure federate', () => {
  it('leaves a member of another federation its tokens', async () => {
    const host = await secured('-datacenter=dc1');
    await host.run('secure', 'init', '-datacenter=dc2', '-primary=dc2');
    const before = { ...host.files };
    expect(await host.run('secure', 'federate', '-primary=dc1', SERVER, OTHER)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('member of the federation of dc2'),
    });
    expect(host.files).toEqual(before);
  });

  it('says that a file loses its token for DNS', async () => {
    const host = await secured('-datacenter=dc1', '-no-dns');
    await host.run('secure', 'init', '-datacenter=dc2');
    await host.run('secure', 'federate', '-primary=dc1', SERVER, OTHER);
    expect(fileOf(host, OTHER).dns_token).toBeUndefined();
    expect(host.out).toContain(`${OTHER} has lost its token for DNS`);
    expect(host.out).toContain(`${OTHER} no longer holds its own bootstrap token`);
    expect(host.out).not.toContain(`${SERVER} has lost`);
    expect(host.out).not.toContain(`${SERVER} no longer holds`);
  });
});

describe('secure move', () => {
  it('names the agents that have no security file', async () => {
    const host = new FakeHost({
      'GET /v1/operator/federation': { Datacenter: 'dc1', Role: 'none', Members: [] },
      'GET /v1/operator/machines?dc=dc1': [{ Name: 'web-1', Status: 'outdated' }],
    });
    host.files = { ...(await secured('-shared')).files };
    const { code, stderr } = await host.run('secure', 'move', 'konsul-server-security.json');
    expect([code, stderr]).toEqual([1, expect.stringContaining('no security_file: web-1.')]);
    expect(host.files[ROOT]).toBeUndefined();
  });
});

describe('secure renew', () => {
  it('has nothing to copy after a client file alone', async () => {
    const host = await secured('-datacenter=dc1');
    const { stdout } = await host.run('secure', 'renew', CLIENT);
    expect(stdout).toContain('Nothing was changed');
    expect(stdout).not.toContain('Copy the changed files');
  });

  it('names a root file that was saved as UTF-16', async () => {
    const host = await secured('-datacenter=dc1');
    host.files[ROOT] = Buffer.from(`\ufeff${host.files[ROOT]}`, 'utf16le');
    const { code, stderr } = await host.run('secure', 'renew', SERVER);
    expect(code).toBe(1);
    expect(stderr).toContain(`${ROOT} cannot be read: it is not UTF-8 text`);
  });

  it('replaces the authority, and nothing else', async () => {
    const host = await secured('-datacenter=dc1');
    const before = { ...fileOf(host, SERVER), later: 1 };
    host.files[SERVER] = JSON.stringify(before);
    const running = await load(host, SERVER);
    expect(await host.run('secure', 'renew', SERVER, CLIENT)).toMatchObject({ code: 0 });
    const { certificate, key } = fileOf(host, SERVER);
    expect(fileOf(host, SERVER)).toEqual({ ...before, certificate, key });
    expect(key).not.toBe(before.key);
    expect(isSignedBy(certificate, fileOf(host, ROOT).certificate)).toBe(true);
    expect(changedKeys(running.settings, (await load(host, SERVER)).settings).needRestart).toEqual(
      [],
    );
  });

  it('refuses the root of another cluster', async () => {
    const host = await secured('-datacenter=dc1');
    host.files[ROOT] = (await secured('-datacenter=dc1')).files[ROOT] ?? '';
    const before = { ...host.files };
    for (const flags of [[], ['-new-root'], ['-finish']]) {
      expect(await host.run('secure', 'renew', ...flags, SERVER)).toMatchObject({ code: 1 });
    }
    expect(host.files).toEqual(before);
  });

  it('warns of files in the folder that were not named', async () => {
    const host = await secured('-datacenter=dc1,dc2');
    host.files['other.json'] = '[';
    host.files['foreign.json'] = (await secured('-datacenter=dc1')).files[SERVER] ?? '';
    const missed = `konsul-dc2-client.json ${OTHER}\n`;
    const begun = await host.run('secure', 'renew', '-new-root', SERVER, CLIENT);
    expect(begun.stderr).toContain(`run: konsul secure renew ${missed}`);
    const finished = await host.run('secure', 'renew', '-finish', SERVER, CLIENT);
    expect(finished.stderr).toContain(`still trust the old root: ${missed}`);
  });

  it('-finish needs no root file, and refuses files that do not tell the new root', async () => {
    const host = await secured('-datacenter=dc1,dc2');
    await host.run('secure', 'renew', '-new-root', SERVER, CLIENT);
    const server = fileOf(host, SERVER);
    const tenant = new FakeHost();
    for (const name of [SERVER, CLIENT, OTHER]) tenant.files[name] = host.files[name] ?? '';
    tenant.files['edited.json'] = JSON.stringify({ ...server, roots: [...server.roots].reverse() });
    const finish = async (...names: string[]) =>
      (await tenant.run('secure', 'renew', '-finish', ...names)).code;
    const before = { ...tenant.files };
    for (const names of [[OTHER], [SERVER, OTHER], ['edited.json']])
      expect(await finish(...names)).toBe(1);
    expect(tenant.files).toEqual(before);
    expect(await finish(SERVER, CLIENT)).toBe(0);
    expect(fileOf(tenant, CLIENT).roots).toEqual([fileOf(host, ROOT).certificate]);
  });

  it('the old root vouches for a new one until -finish, also in files that are named later', async () => {
    const host = await secured('-datacenter=dc1,dc2');
    const old = fileOf(host, ROOT).certificate;
    await host.run('secure', 'renew', '-new-root', SERVER, CLIENT);
    await host.run('secure', 'renew', OTHER);
    const root = fileOf(host, ROOT).certificate;
    for (const name of [SERVER, OTHER]) {
      const {
        roots,
        bridges: [bridge = ''],
        certificate,
      } = fileOf(host, name);
      expect(roots).toEqual([root, old]);
      expect([isSignedBy(certificate, bridge), isSignedBy(bridge, old)]).toEqual([true, true]);
    }
    expect(await host.run('secure', 'renew', '-new-root', SERVER)).toMatchObject({ code: 1 });
    const { stdout } = await host.run('secure', 'renew', '-finish', CLIENT);
    expect(stdout).toContain('Not checked: dc1: no answer to POST');
    expect(fileOf(host, CLIENT)).toMatchObject({ roots: [root], bridges: [] });
  });
});

it.each([
  [403, 1, 'Use a token with operator:read'],
  [500, 0, 'Not checked: dc1: '],
])('secure renew -finish at an agent that answers %i exits with %i', async (status, code, text) => {
  const made = await secured('-datacenter=dc1');
  await made.run('secure', 'renew', '-new-root', SERVER);
  const host = new FakeHost({ 'POST /v1/operator/machines/check-roots': { status, text: 'no' } });
  host.files = { ...made.files };
  const result = await host.run('secure', 'renew', '-finish', SERVER);
  expect([result.code, result.stdout + result.stderr]).toEqual([
    code,
    expect.stringContaining(text),
  ]);
  expect(fileOf(host, SERVER).roots).toHaveLength(code === 0 ? 1 : 2);
});

it('a gossip key needs a restart only if the agent does not encrypt with it', async () => {
  const { settings } = await load(await secured('-datacenter=dc1'), SERVER);
  const key = Buffer.alloc(32, 1);
  const next = { ...settings, encryptKey: key.toString('base64') };
  const keysFor = (...held: Buffer[]) => changedKeys(settings, next, { list: () => held });
  expect(keysFor(key).needRestart).toEqual([]);
  expect(keysFor(Buffer.alloc(32), key).needRestart).toEqual(['encrypt']);
});

it("secure update writes the keys of the agent's own datacenter only", async () => {
  const made = await secured('-datacenter=dc1,dc2');
  const host = new FakeHost({
    'GET /v1/operator/keyring?local-only=true': [{ Datacenter: 'dc1', PrimaryKeys: { lan: 1 } }],
    'GET /v1/operator/keyring?pool=wan': [{ WAN: true, PrimaryKeys: { wan: 1 } }],
  });
  host.files = { ...made.files };
  expect(await host.run('secure', 'update', SERVER, OTHER)).toMatchObject({ code: 1 });
  expect(host.files).toEqual(made.files);
  expect(await host.run('secure', 'update', SERVER, CLIENT)).toMatchObject({ code: 0 });
  expect(fileOf(host, SERVER)).toMatchObject({ gossip_key: 'lan', wan_gossip_key: 'wan' });
  expect(fileOf(host, CLIENT)).toEqual({ ...fileOf(made, CLIENT), gossip_key: 'lan' });
});

it.each([
  ['', '-pool must be lan or wan'],
  ['wan', 'have no WAN pool'],
])('keyring -pool=%s changes no key if that names no pool', async (pool, reason) => {
  const host = new FakeHost({ 'GET /v1/operator/keyring?pool=wan': [] });
  const { code, stderr, sent } = await host.run('keyring', `-pool=${pool}`, '-install=key');
  expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining(reason) });
  expect(sent.filter(({ method }) => method !== 'GET')).toEqual([]);
});

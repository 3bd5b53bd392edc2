import { beforeAll, describe, expect, test } from 'vitest';
import { createAuthority } from '../../../../test/support/certificate-authority.js';
import { FakeHost } from './testing/fake-host.js';

const SERVER = 'server = true';
const CERTIFICATES = 'ca_file = "ca.pem" cert_file = "cert.pem" key_file = "key.pem"';
const VERIFIED = `${SERVER} ${CERTIFICATES} verify_incoming = true verify_server_hostname = true`;
const ISSUING = `${VERIFIED} auto_encrypt { allow_tls = true }`;
const SECURED = `${SERVER} security_file = "konsul-dc1-server.json"`;
const DENY = 'acl { enabled = true default_policy = "deny" }';
const ALLOW = 'acl { enabled = true default_policy = "allow" }';

let files: FakeHost['files'];

beforeAll(async () => {
  const host = new FakeHost();
  await host.run('secure', 'init');
  const authority = await createAuthority('ours');
  const issued = await authority.issue({ dnsName: 'server.dc1.consul' });
  const nameless = await authority.issue({ dnsName: 'consul.example' });
  const pems = {
    'nameless.pem': nameless.certificatePem,
    'nameless-key.pem': nameless.privateKeyPem,
    'ca.pem': authority.pem,
    'cert.pem': issued.certificatePem,
    'key.pem': issued.privateKeyPem,
  };
  files = { ...host.files, ...pems };
});

/** Validates one file for each text. @returns the refusal, or undefined if there is none. */
async function refusalOf(
  texts: string | readonly string[],
  env: Record<string, string> = {},
): Promise<string | undefined> {
  const named = ['data_dir = "/d"', texts].flat().map((text, at) => [`${at}.hcl`, text] as const);
  const own = { ...files, ...Object.fromEntries(named) };
  const host = Object.assign(new FakeHost(), { env, files: own });
  const { code, stderr } = await host.run('validate', ...named.map(([name]) => name));
  return code === 0 ? undefined : stderr;
}

/** Starts an agent, which stops at once. */
function start(host: FakeHost, flags: readonly string[]): ReturnType<FakeHost['run']> {
  host.agent = { ...host.agent, stopped: Promise.resolve(0) };
  return host.run('agent', ...flags);
}

describe('a server beyond loopback', () => {
  const OPEN = [
    [SERVER, 'port 8300 at 0.0.0.0 is not secured: anybody'],
    [`${SERVER} bind_addr = "10.1.2.3"`, 'at 10.1.2.3 is not secured'],
    [`${SERVER} bind_addr = "::" advertise_addr = "fd00::1"`, 'at :: is not secured'],
    [`${SERVER} advertise_addr = "127.0.0.1"`, 'anybody'],
    ['server { datacenter = "dc1" }', 'anybody'],
    [`${SERVER} encrypt = "${'A'.repeat(22)}==" ${DENY}`, 'anybody'],
    [`${SERVER} verify_incoming = false`, 'anybody'],
    [`${SERVER} ${CERTIFICATES} verify_server_hostname = true`, 'To keep your own certificates'],
    [
      `${SERVER} ${CERTIFICATES} verify_server_hostname = true verify_incoming_https = true`,
      'anybody',
    ],
    [`${SERVER} ${CERTIFICATES} verify_incoming = true`, "a client's certificate suffices"],
    [ISSUING, 'gives a certificate to anybody'],
    [`${ISSUING} ${ALLOW}`, 'gives a certificate to anybody'],
    [
      `${ISSUING} acl { enabled = false default_policy = "deny" }`,
      'gives a certificate to anybody',
    ],
    [`${SECURED} tls { internal_rpc { verify_incoming = false } }`, 'overrides security_file'],
  ];

  test.each(OPEN)('is refused unless it is allowed to be insecure: %s', async (text, cause) => {
    expect(await refusalOf(text)).toContain(cause);
    expect(await refusalOf([text, 'insecure = true'])).toBeUndefined();
    expect(await refusalOf(text, { KONSUL_INSECURE: 'true' })).toBeUndefined();
  });

  test.each([SECURED, `${SECURED} ${ALLOW}`, VERIFIED, `${ISSUING} ${DENY}`])(
    'starts if it verifies its callers: %s',
    async (text) => {
      expect(await refusalOf(text)).toBeUndefined();
    },
  );

  test.each(['', 'false', '0', 'no'])('is refused with KONSUL_INSECURE=%s', async (value) => {
    expect(await refusalOf(SERVER, { KONSUL_INSECURE: value })).toContain('is not secured');
  });

  test('keeps all its checks with -insecure', async () => {
    const host = Object.assign(new FakeHost(), { files });
    await start(host, ['-data-dir=d', '-insecure', `-hcl=${SECURED}`]);
    expect(host.started).toMatchObject({
      tls: { internalRpc: { verifyIncoming: true, verifyServerHostname: true } },
      acl: { isEnabled: true, defaultPolicy: 'deny' },
    });
  });

  test.each([[[]], [['-datacenter=east', '-domain=example']]])(
    'is secured by the commands of its refusal: %j',
    async (more) => {
      const host = new FakeHost();
      const flags = ['-server', '-data-dir=d', '-bind=10.1.2.3', ...more];
      const { code, stderr } = await start(host, flags);
      expect([code, host.started]).toEqual([1, undefined]);
      expect(stderr).toMatch(/For a running cluster, .*KONSUL_INSECURE=true.*\n.*docs\/guides\//);
      const [init = '', flag = ''] = stderr.match(/(?<=^ {6})\S.*/gm) ?? [];
      expect((await host.run(...init.split(' ').slice(1))).code).toBe(0);
      await start(host, [...flags, flag]);
      expect(host.started).toMatchObject({ isInsecure: false, acl: { defaultPolicy: 'deny' } });
    },
  );
});

test.each([
  ['-server', '-data-dir=d', '-bind=127.0.0.1'],
  ['-server', '-data-dir=d', '-bind=127.0.3.4', '-client=0.0.0.0'],
  ['-server', '-data-dir=d', '-bind=::1'],
  ['-server', '-data-dir=d', '-insecure'],
  ['-dev', '-bind=0.0.0.0'],
  ['-data-dir=d'],
])('an agent starts without TLS: %s %s %s', async (...flags) => {
  const host = new FakeHost();
  expect(await start(host, flags)).toMatchObject({ code: 0, stderr: '' });
});

describe.each([
  ['server', `${SERVER} bind_addr = "127.0.0.1"`],
  ['client', ''],
])('access control on a %s', (role, own) => {
  test.each([
    ['acl { enabled = true }', 'must be given', 'default_policy = "allow"'],
    ['acl_datacenter = "dc1"', 'must be given', 'default_policy = "allow"'],
    ['acl { default_policy = "deny" }', 'has no effect without acl.enabled', 'enabled = false'],
    ['acl_default_policy = "deny"', 'has no effect without acl.enabled', 'enabled = false'],
  ])('is refused if it only looks on: %s', async (text, cause, setting) => {
    const refusal = await refusalOf([own, text, 'insecure = true'], { KONSUL_INSECURE: 'true' });
    expect(refusal).toContain(cause);
    expect(refusal).toContain(`-security-file=konsul-dc1-${role}.json`);
    expect(refusal).toContain(`For a running cluster, write ${setting}`);
    expect(await refusalOf([own, text, `acl { ${setting} }`])).toBeUndefined();
  });

  test.each([
    [DENY],
    [ALLOW],
    ['acl { default_policy = "allow" }'],
    ['acl { default_policy = "deny" }', 'acl { enabled = true }'],
    [`security_file = "konsul-dc1-${role}.json"`, 'acl { enabled = true }'],
    [`security_file = "konsul-dc1-${role}.json"`, 'acl { enabled = false }'],
  ])('is accepted if it was chosen: %s %s', async (...texts) => {
    expect(await refusalOf([own, ...texts])).toBeUndefined();
  });

  test.each([
    ['enabled = false', /^Warning: .*acl.enabled: false overrides security_file/],
    ['default_policy = "allow"', /^Warning: .*acl.default_policy: "allow" overrides security_file/],
    ['enabled = true default_policy = "deny"', /^$/],
  ])('gets a warning if it stays open despite a security file: %s', async (setting, warning) => {
    const text = `${own} data_dir = "/d" security_file = "konsul-dc1-${role}.json" acl { ${setting} }`;
    const host = Object.assign(new FakeHost(), { files: { ...files, 'a.hcl': text } });
    const { code, stderr } = await host.run('validate', 'a.hcl');
    expect(code).toBe(0);
    expect(stderr).toMatch(warning);
  });
});

describe('a server with a certificate that its peers would refuse', () => {
  const own = (cert: string, key: string): string =>
    `tls { internal_rpc { cert_file = "${cert}" key_file = "${key}" } }`;
  const NAMELESS = own('nameless.pem', 'nameless-key.pem');
  const TRUST = 'tls { internal_rpc { ca_file = "ca.pem" } }';

  test.each([
    [[VERIFIED, NAMELESS], 'lacks the name server.dc1.consul'],
    [[VERIFIED, 'datacenter = "east" domain = "example."'], 'lacks the name server.east.example'],
    [[SECURED, NAMELESS, TRUST], 'lacks the name server.dc1.consul'],
    [[SECURED, own('cert.pem', 'key.pem')], 'no CA of security_file has issued'],
  ])('is refused: %j', async (texts, words) => {
    expect(await refusalOf(texts)).toContain(words);
  });

  test.each([
    [[VERIFIED, NAMELESS, 'bootstrap_expect = 1']],
    [[VERIFIED, NAMELESS, 'server = false']],
    [[VERIFIED, NAMELESS, 'verify_server_hostname = false insecure = true']],
    [[VERIFIED, 'datacenter = "DC1"']],
    [[SECURED, own('cert.pem', 'key.pem'), TRUST]],
  ])('differs from %j, which is valid', async (texts) => {
    expect(await refusalOf(texts)).toBeUndefined();
  });

  test('is not advised by the refusal of an open server', async () => {
    const refusal = await refusalOf([SERVER, CERTIFICATES]);
    expect(refusal).toMatch(/keep your own certificates.*server\.dc1\.consul/);
    expect(refusal).toContain('For a running cluster, or a disposable one, set');
  });
});

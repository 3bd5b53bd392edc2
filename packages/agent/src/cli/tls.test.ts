import { X509Certificate } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

const DAY_MS = 86_400_000;

async function hostWithAuthority(...flags: string[]): Promise<FakeHost> {
  const host = new FakeHost();
  expect(await host.run('tls', 'ca', 'create', ...flags)).toMatchObject({ code: 0 });
  host.out = '';
  return host;
}

function certificateIn(host: FakeHost, path: string): X509Certificate {
  return new X509Certificate(String(host.files[path]));
}

describe('tls ca create', () => {
  it('writes an authority that is valid for five years, and its key', async () => {
    const host = new FakeHost();
    const { code, stdout } = await host.run('tls', 'ca', 'create');
    expect(code).toBe(0);
    expect(stdout).toBe('==> Saved consul-agent-ca.pem\n==> Saved consul-agent-ca-key.pem\n');
    const authority = certificateIn(host, 'consul-agent-ca.pem');
    expect(authority.ca).toBe(true);
    expect(authority.subject).toMatch(/^CN=Consul Agent CA \d+$/);
    expect(Date.parse(authority.validTo)).toBe(1825 * DAY_MS);
    expect(authority.verify(authority.publicKey)).toBe(true);
    expect(host.files['consul-agent-ca-key.pem']).toContain('BEGIN EC PRIVATE KEY');
  });

  it('does not overwrite an existing authority', async () => {
    const host = await hostWithAuthority();
    const former = host.files['consul-agent-ca.pem'];
    expect(await host.run('tls', 'ca', 'create')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('consul-agent-ca.pem already exists.'),
    });
    expect(host.files['consul-agent-ca.pem']).toBe(former);
  });

  it('accepts a domain, a name and constraints', async () => {
    const host = await hostWithAuthority(
      ...['-domain=example.com', '-common-name=Mine', '-days=7', '-cluster-id=abc'],
      ...['-name-constraint', '-additional-name-constraint=other.org'],
    );
    const authority = certificateIn(host, 'example.com-agent-ca.pem');
    expect(authority.subject).toBe('CN=Mine');
    expect(authority.subjectAltName).toBe('URI:spiffe://abc.example.com');
    expect(Date.parse(authority.validTo)).toBe(7 * DAY_MS);
    expect(authority.raw.toString('latin1')).toContain('other.org');
  });
});

describe('tls cert create', () => {
  it.each([
    ['server', 'DNS:server.dc1.consul, DNS:localhost, IP Address:127.0.0.1'],
    ['client', 'DNS:client.dc1.consul, DNS:localhost, IP Address:127.0.0.1'],
    ['cli', 'DNS:cli.dc1.consul'],
  ])('writes a certificate for a %s that the authority signed', async (role, names) => {
    const host = await hostWithAuthority();
    const { code, stdout } = await host.run('tls', 'cert', 'create', `-${role}`);
    expect(code).toBe(0);
    expect(stdout).toContain('==> Using consul-agent-ca.pem and consul-agent-ca-key.pem\n');
    expect(stdout).toContain(`==> Saved dc1-${role}-consul-0.pem\n`);
    expect(stdout).toContain(`==> Saved dc1-${role}-consul-0-key.pem\n`);
    expect(stdout.includes('WARNING')).toBe(role === 'server');
    const certificate = certificateIn(host, `dc1-${role}-consul-0.pem`);
    const authority = certificateIn(host, 'consul-agent-ca.pem');
    expect(certificate.verify(authority.publicKey)).toBe(true);
    expect(certificate.checkIssued(authority)).toBe(true);
    expect(certificate.subjectAltName).toBe(names);
  });

  it("uses the next free number in the file name, and the server's name in the certificate", async () => {
    const host = await hostWithAuthority();
    await host.run('tls', 'cert', 'create', '-server');
    const more = ['-dc=dc1', '-node=n1', '-additional-dnsname=x.org', '-additional-ipaddress=::1'];
    await host.run('tls', 'cert', 'create', '-server', ...more);
    expect(certificateIn(host, 'dc1-server-consul-1.pem').subjectAltName).toBe(
      'DNS:x.org, DNS:n1.server.dc1.consul, DNS:server.dc1.consul, DNS:localhost, IP Address:0:0:0:0:0:0:0:1, IP Address:127.0.0.1',
    );
  });

  it.each([
    [[], 'Please provide either -server, -client, or -cli'],
    [['-server', '-client'], 'Please provide either -server, -client, or -cli'],
    [['-client', '-node=n1'], '-node requires -server'],
    [['-server', '-days=0'], '-days must be a whole number from 1'],
    [['-server', '-dc=a/b'], '-dc must be'],
    [['-server', '-additional-ipaddress=300.1.1.1'], '"300.1.1.1"'],
    [['-server', '-ca=none.pem'], 'Error reading CA: ENOENT: none.pem'],
    [['-server', '-key=consul-agent-ca.pem'], 'CA key: consul-agent-ca.pem holds no private key'],
  ])('refuses %j', async (flags, text) => {
    const host = await hostWithAuthority();
    const { code, stderr } = await host.run('tls', 'cert', 'create', ...flags);
    expect(code).toBe(1);
    expect(stderr).toContain(text);
    expect(Object.keys(host.files)).toHaveLength(2);
  });

  it('can sign for a hundred years or more', async () => {
    const host = await hostWithAuthority('-days=36524');
    expect(Date.parse(certificateIn(host, 'consul-agent-ca.pem').validTo)).toBe(36_524 * DAY_MS);
  });

  it('refuses names that the constraints of the authority forbid', async () => {
    const host = await hostWithAuthority('-name-constraint', '-additional-name-constraint=x.org');
    const create = (name: string) =>
      host.run('tls', 'cert', 'create', '-server', `-additional-dnsname=${name}`);
    expect(await create('a.X.org')).toMatchObject({ code: 0 });
    const { code, stderr } = await create('a.y.org');
    expect(code).toBe(1);
    expect(stderr).toContain('it may sign for x.org, consul, localhost only, not for a.y.org');
  });

  it('refuses a key that belongs to another authority', async () => {
    const host = await hostWithAuthority();
    await host.run('tls', 'ca', 'create', '-domain=other');
    const key = '-key=other-agent-ca-key.pem';
    const { code, stderr } = await host.run('tls', 'cert', 'create', '-server', key);
    expect(code).toBe(1);
    expect(stderr).toContain(
      'consul-agent-ca.pem and other-agent-ca-key.pem cannot sign: the key does not match the certificate',
    );
    expect(Object.keys(host.files)).toHaveLength(4);
  });
});

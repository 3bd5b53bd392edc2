import { beforeAll, describe, expect, test } from 'vitest';
import { createAuthority } from '../../../../test/support/certificate-authority.js';
import type { AgentConfig } from './agent-config.js';
import { loadConfig } from './load-config.js';
import { reloadedTls } from './resolve-tls.js';
import { FakeConfigHost } from './testing/fake-config-host.js';

const host = new FakeConfigHost({});
const AUTHORITY = 'ca_file = "/tls/ca"';
const PAIR = 'cert_file = "/tls/cert" key_file = "/tls/key"';
const GIVEN = '/d/certificates/agent.pem';

const load = (hcl: string): Promise<AgentConfig> =>
  loadConfig({ hcl: [`data_dir = "/d"\n${hcl}`] }, { host });

beforeAll(async () => {
  const authority = await createAuthority('test');
  const issued = await authority.issue({ dnsName: 'server.dc1.consul' });
  Object.assign(host.files, {
    '/tls/ca': issued.authorityPem,
    '/tls/cert': issued.certificatePem,
    '/tls/key': issued.privateKeyPem,
  });
});

describe('auto_encrypt', () => {
  test('of a client replaces a configured certificate, which may be missing at the start', async () => {
    const checks = 'verify_incoming = true verify_server_hostname = true ports { https = 8501 }';
    const config = await load(`auto_encrypt { tls = true } ${AUTHORITY} ${checks}`);
    const files = { certFile: GIVEN, keyFile: GIVEN, caFile: '/tls/ca' };
    expect(config.tls.internalRpc).toMatchObject({ ...files, verifyOutgoing: true });
    expect(config.tls.https).toMatchObject(files);
    expect(config.warnings).toEqual([]);
  });

  test('of a client does not replace a certificate that is configured for HTTPS', async () => {
    const config = await load(`auto_encrypt { tls = true } ${AUTHORITY} ${PAIR}`);
    expect(config.tls.internalRpc.certFile).toBe(GIVEN);
    expect(config.tls.https.certFile).toBe('/tls/cert');
  });

  test('of a client also replaces a key without a certificate, with a warning', async () => {
    const checks = 'verify_incoming = true ports { https = 8501 } key_file = "/tls/key"';
    const config = await load(`auto_encrypt { tls = true } ${AUTHORITY} ${checks}`);
    expect(config.tls.https).toMatchObject({ certFile: GIVEN, keyFile: GIVEN });
    expect(config.warnings).toEqual([
      'flag -hcl: tls.https: cert_file and key_file must be given together; the certificate from the servers is used',
    ]);
  });

  test('of a server needs the authority for services, and turns it on', async () => {
    const closed = `server = true verify_incoming = true ${AUTHORITY} ${PAIR}`;
    const plain = await load(`auto_encrypt { allow_tls = true } ${closed}`);
    expect(plain.warnings).toEqual([]);
    const config = await load(
      `auto_encrypt { allow_tls = true } connect { enabled = false } ${closed}`,
    );
    expect(config.connect.isEnabled).toBe(true);
    expect(config.warnings).toEqual([
      'flag -hcl: connect.enabled: is true here, because auto_encrypt.allow_tls needs it',
    ]);
  });

  test.each([
    [`tls = true } server = true ${AUTHORITY}`, 'tls: can only be used on clients'],
    [`allow_tls = true } ${AUTHORITY}`, 'allow_tls: can only be used on servers'],
    ['tls = true }', 'tls: needs ca_file or ca_path, by which this agent knows the servers'],
    [`allow_tls = true } server = true ${AUTHORITY}`, 'allow_tls: needs ca_file, cert_file'],
    [`tls = true ip_san = ["a"] } ${AUTHORITY}`, 'ip_san: must hold IP addresses, got "a"'],
  ])('{ %s is refused', async (rest, problem) => {
    await expect(load(`auto_encrypt { ${rest}`)).rejects.toThrow(`auto_encrypt.${problem}`);
  });

  test('leads to a warning where it has no effect or does not protect anything', async () => {
    const open = await load(`auto_encrypt { allow_tls = true } server = true ${AUTHORITY} ${PAIR}`);
    expect(open.warnings).toEqual([expect.stringContaining('until verify_incoming is true')]);
    const idle = await load('auto_encrypt { dns_san = ["a"] }');
    expect(idle.warnings).toEqual([expect.stringContaining('auto_encrypt.tls is not true')]);
  });

  test('is switched on and off only by a restart: a reload keeps the source of certificates', async () => {
    const without = await load(`${AUTHORITY} ${PAIR}`);
    const fetching = await load(`auto_encrypt { tls = true } ${AUTHORITY} ${PAIR}`);
    expect(reloadedTls(fetching, without).internalRpc.certFile).toBe('/tls/cert');
    expect(reloadedTls(without, fetching).internalRpc.certFile).toBe(GIVEN);
  });
});

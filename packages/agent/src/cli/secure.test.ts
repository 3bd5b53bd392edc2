import { X509Certificate } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { loadConfig } from '../config/load-config.js';
import { FakeHost } from './testing/fake-host.js';

const SERVER = 'konsul-server-security.json';
const CLIENT = 'konsul-client-security.json';

async function secured(): Promise<FakeHost> {
  const host = new FakeHost();
  expect(await host.run('secure', 'init', '-shared')).toMatchObject({ code: 0 });
  return host;
}

function fileOf(host: FakeHost, name: string): Record<string, unknown> {
  return JSON.parse(String(host.files[name]));
}

describe('secure init -shared', () => {
  it('the client file contains all that clients need to join, but no private key of the authority', async () => {
    const host = await secured();
    const server = fileOf(host, SERVER);
    const client = fileOf(host, CLIENT);
    expect(client).toMatchObject({
      gossip_key: server['gossip_key'],
      roots: server['roots'],
      join_token: server['join_token'],
    });
    expect(client['key']).not.toBe(server['key']);
    expect(client).not.toHaveProperty('management_token');
    const certificate = new X509Certificate(String(client['certificate']));
    expect(certificate.verify(new X509Certificate(String(server['certificate'])).publicKey)).toBe(
      true,
    );
    expect(certificate.subjectAltName).not.toContain('server');
    expect(host.out).toContain(`CONSUL_HTTP_TOKEN=${server['management_token']}`);
    expect(await host.run('secure', 'init', '-shared')).toMatchObject({ code: 1 });
    expect(fileOf(host, SERVER)).toEqual(server);
  });

  it('one setting secures an agent, and other settings take precedence', async () => {
    const host = await secured();
    const hcl = `security_file = "${SERVER}" data_dir = "/data" server = true tls { internal_rpc { verify_incoming = false } } acl { enabled = false }`;
    const config = await loadConfig({ hcl: [hcl] }, { host: host.configHost });
    expect(config.encryptKey).toBe(fileOf(host, SERVER)['gossip_key']);
    expect(config.acl.defaultPolicy).toBe('deny');
    expect(config.tls.internalRpc).toMatchObject({
      certFile: '/data/certificates/agent.pem',
      verifyIncoming: false,
      verifyOutgoing: true,
      verifyServerHostname: true,
    });
    expect(config.ports.https).toBe(8501);
  });

  it("a client's file is refused at a server, and a server's file at a client leads to a warning", async () => {
    const host = await secured();
    const load = (name: string, isServer: boolean): ReturnType<typeof loadConfig> => {
      const hcl = `security_file = "${name}" data_dir = "/data" server = ${isServer}`;
      return loadConfig({ hcl: [hcl] }, { host: host.configHost });
    };
    await expect(load(CLIENT, true)).rejects.toThrow(`"${CLIENT}" is for client agents`);
    expect((await load(CLIENT, false)).warnings).toEqual([]);
    expect((await load(SERVER, true)).warnings).toEqual([]);
    const [warning] = (await load(SERVER, false)).warnings;
    expect(warning).toContain("holds the CA's key");
  });

  it('a file that was created anew by mistake is recognised as one of another cluster', async () => {
    const host = await secured();
    const server = fileOf(host, SERVER);
    host.files['/data/certificates/agent.pem'] = String(server['certificate']);
    host.files['k.hcl'] = `security_file = "${SERVER}" data_dir = "/data" server = true`;
    expect(await host.run('validate', 'k.hcl')).toMatchObject({ code: 0 });
    const other = await secured();
    host.files[SERVER] = other.files[SERVER] ?? '';
    expect(await host.run('validate', 'k.hcl')).toMatchObject({ code: 1 });
    expect(host.err).toContain('is of another cluster');
    expect(await host.run('validate', '-force', 'k.hcl')).toMatchObject({ code: 0 });
  });

  it('secure update writes the current gossip key into the files, and changes nothing else', async () => {
    const made = await secured();
    const server = { ...fileOf(made, SERVER), later: 1 };
    const pools = (...keys: string[]): object => ({
      'GET /v1/operator/keyring?local-only=true': [
        { WAN: true, PrimaryKeys: { wide: 1 } },
        { WAN: false, PrimaryKeys: Object.fromEntries(keys.map((key) => [key, 1])) },
      ],
    });
    const host = new FakeHost({ ...pools('new') });
    host.files = { [SERVER]: JSON.stringify(server), [CLIENT]: made.files[CLIENT] ?? '' };
    expect(await host.run('secure', 'update', SERVER, CLIENT)).toMatchObject({ code: 0 });
    expect(fileOf(host, SERVER)).toEqual({ ...server, gossip_key: 'new' });
    expect(fileOf(host, CLIENT)).toEqual({ ...fileOf(made, CLIENT), gossip_key: 'new' });
    const changing = new FakeHost({ ...pools('new', 'old') });
    changing.files = { ...made.files };
    expect(await changing.run('secure', 'update', SERVER)).toMatchObject({ code: 1 });
    expect(changing.files).toEqual(made.files);
  });

  it.each([
    ['none.json', 'cannot be read'],
    ['text.json', 'is not JSON'],
    ['other.json', 'security_file "other.json": gossip_key must be base64 of 16, 24 or 32 bytes'],
  ])(
    'security_file with %s leads to an error with the reason, but without secrets',
    async (name, text) => {
      const host = new FakeHost();
      host.files = { 'text.json': 'secret', 'other.json': '{"gossip_key":"secret"}' };
      const hcl = `security_file = "${name}" data_dir = "/data"`;
      const loading = loadConfig({ hcl: [hcl] }, { host: host.configHost });
      await expect(loading).rejects.toThrow(text);
      await expect(loading).rejects.not.toThrow('secret"');
    },
  );
});

import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { systemClock } from '@konsul/runtime';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import {
  type Authority,
  createAuthority,
  type IssuedCertificate,
} from '../../../test/support/certificate-authority.js';
import { agentPorts, freePort, portsBlock } from '../../../test/support/free-port.js';
import { loadAgentConfig } from '../src/agent/load-agent-config.js';
import type { AgentConfig } from '../src/config/agent-config.js';
import type { AgentPhase } from '../src/control/service-manager.js';
import { type Agent, startAgent } from '../src/index.js';
import { createAgentLogger } from '../src/telemetry/agent-logger.js';

const HOST = '127.0.0.1';
const PORTS = await agentPorts();
const HTTPS_PORT = await freePort();
const API = `http://${HOST}:${PORTS.http}/v1`;

const lines: string[] = [];
const phases: AgentPhase[] = [];
let agent: Agent | undefined;

afterEach(async () => {
  await agent?.stop();
  agent = undefined;
  lines.length = 0;
  phases.length = 0;
});

function config(hcl = ''): Promise<AgentConfig> {
  const flags = new Map([
    ['bind', [HOST]],
    ['client', [HOST]],
    ['node', ['lone']],
  ]);
  return loadAgentConfig({
    isDev: true,
    flags,
    hcl: [portsBlock(PORTS), `log_level = "warn"\n${hcl}`],
  });
}

async function start(hcl = ''): Promise<Agent> {
  const first = await config(hcl);
  const logger = createAgentLogger({
    clock: systemClock,
    level: first.logLevel,
    isJson: false,
    write: (line) => lines.push(line.replace(/^\S+ /, '').trim()),
  });
  agent = await startAgent(first, { logger, onPhase: (phase) => phases.push(phase) });
  return agent;
}

async function ask(path: string, init: RequestInit = {}): Promise<Response> {
  return await fetch(`${API}${path}`, { ...init, headers: { connection: 'close' } });
}

test('a reload applies the log level, node metadata, limits and services, and names other changed keys', async () => {
  const running = await start('node_meta { rack = "1" }');
  await running.reload(
    await config(`node_meta { rack = "2" } limits { kv_max_value_size = 3 } log_level = "info"
      service { name = "web" } ports { http = 9500 } domain = "other"`),
  );
  expect(lines.filter((line) => /reloaded|after a restart/.test(line))).toEqual([
    expect.stringContaining(
      'configuration reloaded: changed="node_meta, limits.kv_max_value_size, services, log_level"',
    ),
    expect.stringMatching(
      /take effect only after a restart: keys="?(ports\.http, domain|domain, ports\.http)/,
    ),
  ]);
  const self = (await (await ask('/agent/self')).json()) as Record<string, Record<string, unknown>>;
  expect(self['Meta']).toMatchObject({ rack: '2' });
  expect(self['DebugConfig']).toMatchObject({ LogLevel: 'info', HTTPPort: PORTS.http });
  await expect.poll(() => ask('/kv/a', { method: 'PUT', body: 'abc' })).toHaveProperty('ok', true);
  expect((await ask('/kv/a', { method: 'PUT', body: 'abcd' })).status).toBe(413);
  const nodes = async (): Promise<unknown> => await (await ask('/catalog/nodes')).json();
  await expect.poll(nodes).toMatchObject([{ Meta: { rack: '2' } }]);
});

test('of two reloads at the same time, the later one decides', async () => {
  const running = await start('service { name = "web" }');
  const configs = [await config('log_level = "info"'), await config('log_level = "error"')];
  await Promise.all(configs.map((next) => running.reload(next)));
  expect(running.config.logLevel).toBe('error');
});

test("a reload applies the agent's tokens, except those that the API has set", async () => {
  const acl = (agent: string): string =>
    `acl { tokens { agent = "${agent}" replication = "old" } } log_level = "info"`;
  const running = await start(acl('old'));
  await running.reload(await config(acl('new')));
  expect(lines.join()).toContain('configuration reloaded: changed=acl.tokens.agent');
  expect(lines.join()).not.toContain('new"');
  expect(running.config.acl.tokens.agent).toBe('new');
});

test('the API, the log and konsul validate name the same settings without effect', async () => {
  const { config: running } = await start(
    'acl { enable_token_replication = false } ports { grpc = 8502 }',
  );
  const warnings = [
    'flag -hcl: acl.enable_token_replication has no effect here, because every datacenter of a federation gets all tokens that are not local, with their secrets',
    'flag -hcl: ports.grpc: has no effect here, because xds.enabled is not true: no port is open for Envoy',
  ];
  expect(running.warnings).toEqual(warnings);
  const self = (await (await ask('/agent/self')).json()) as Record<string, object>;
  expect(self['DebugConfig']).toMatchObject({ Warnings: warnings });
});

test('a reload changes the limits for requests', async () => {
  const running = await start();
  await expect.poll(() => ask('/kv/a', { method: 'PUT', body: 'x' })).toHaveProperty('ok', true);
  await running.reload(
    await config('limits { request_limits { mode = "enforcing" read_rate = 2 write_rate = 2 } }'),
  );
  // The limit allows a burst of 20 reads, of which the agent's own reads may use a few.
  const read = async (): Promise<number> => (await ask('/kv/a')).status;
  expect(await read()).toBe(200);
  await expect.poll(() => Promise.all(Array.from({ length: 30 }, read))).toContain(429);
  expect((await ask('/status/leader')).status).toBe(200);
});

test('systemd is told when the agent is ready, reloads and stops', async () => {
  const running = await start();
  expect(phases).toEqual(['ready']);
  await running.reload(await config());
  await running.stop();
  expect(phases).toEqual(['ready', 'reloading', 'ready', 'stopping']);
});

test('an agent with retry_join is ready once it has joined a member', async () => {
  const hcl = `retry_join = ["${HOST}:${await freePort()}"] retry_interval = "1s"`;
  const running = await start(hcl);
  expect((await ask('/agent/self')).status).toBe(200);
  await running.reload(await config(hcl));
  expect(phases).toEqual([]);
});

test("the agent's own address counts as joined, like any other", async () => {
  await start(`retry_join = ["${HOST}:${PORTS.serf_lan}"]`);
  await expect.poll(() => phases).toEqual(['ready']);
});

describe('certificates', () => {
  let authority: Authority;
  let directory = '';

  beforeAll(async () => {
    authority = await createAuthority('Agent CA');
    directory = await mkdtemp(join(tmpdir(), 'konsul-reload-'));
    await mkdir(join(directory, 'ca'));
    await writeFile(join(directory, 'ca', '5ed36f99.0'), authority.pem);
  });

  afterAll(() => rm(directory, { recursive: true }));

  async function issue(): Promise<IssuedCertificate> {
    const issued = await authority.issue({ dnsName: 'server.dc1.consul' });
    await writeFile(join(directory, 'cert.pem'), issued.certificatePem);
    await writeFile(join(directory, 'key.pem'), issued.privateKeyPem);
    return issued;
  }

  /** The serial number of the certificate that a port shows. */
  async function shown(port: number, own: Partial<IssuedCertificate> = {}): Promise<string> {
    const socket = connect({
      host: HOST,
      port,
      ca: authority.pem,
      servername: 'server.dc1.consul',
      ...(own.certificatePem === undefined ? {} : { cert: own.certificatePem }),
      ...(own.privateKeyPem === undefined ? {} : { key: own.privateKeyPem }),
    });
    try {
      await once(socket, 'secureConnect');
      return socket.getPeerCertificate().serialNumber;
    } finally {
      socket.destroy();
    }
  }

  test.each([
    ['HTTPS', `ports { https = ${HTTPS_PORT} }`],
    ['xDS', `xds { enabled = true } ports { grpc_tls = ${HTTPS_PORT} }`],
  ])('of %s are read again by a reload, although their files keep their names', async (_, port) => {
    const hcl = `${port} ca_path = "${directory}/ca" cert_file = "${directory}/cert.pem"
      key_file = "${directory}/key.pem"`;
    const first = await issue();
    const running = await start(hcl);
    const before = await shown(HTTPS_PORT);
    expect(new X509Certificate(first.certificatePem).serialNumber).toBe(before);
    const second = await issue();
    expect(await shown(HTTPS_PORT)).toBe(before);
    await running.reload(await config(hcl));
    const after = await shown(HTTPS_PORT);
    expect(new X509Certificate(second.certificatePem).serialNumber).toBe(after);
    expect(after).not.toBe(before);
  });

  describe('and all other settings stay as they are if a reload fails because', () => {
    const files = (): string => `ports { https = ${HTTPS_PORT} } ca_path = "${directory}/ca"
      cert_file = "${directory}/cert.pem" key_file = "${directory}/key.pem"`;
    const httpsOnly = (): string => `ports { https = ${HTTPS_PORT} } ca_path = "${directory}/ca"
      tls { https { cert_file = "${directory}/cert.pem" key_file = "${directory}/key.pem" } }`;
    const web = 'service { name = "web" }';
    const withInvalidService = async (): Promise<AgentConfig> => {
      const next = await config(files());
      const services = [{ name: 'web', weights: { passing: 0 } }];
      return { ...next, settings: { ...next.settings, services } };
    };
    const withForeignKey = async (listener: 'https' | 'internalRpc'): Promise<AgentConfig> => {
      const next = await config(`${files()} ${web}`);
      const keyFile = join(directory, 'foreign-key.pem');
      await writeFile(keyFile, (await authority.issue({ dnsName: 'other' })).privateKeyPem);
      return { ...next, tls: { ...next.tls, [listener]: { ...next.tls[listener], keyFile } } };
    };

    test.each([
      ['a service is invalid', withInvalidService],
      ['the key of HTTPS does not fit', () => withForeignKey('https')],
      ['the key of the server port does not fit', () => withForeignKey('internalRpc')],
      [
        'the server port would lose its certificate',
        () => config(`${httpsOnly()} tls { internal_rpc { verify_outgoing = true } } ${web}`),
      ],
    ])('%s', async (_, load) => {
      const first = await issue();
      const running = await start(files());
      await issue();
      const refusal = await running.reload(await load()).catch((error: unknown) => error);
      const { serialNumber } = new X509Certificate(first.certificatePem);
      expect(await shown(HTTPS_PORT)).toBe(serialNumber);
      expect(await (await ask('/agent/services')).json()).toEqual({});
      expect(refusal).toMatchObject({ code: 'INVALID_CONFIG' });
    });
  });

  test('of clients are checked with the authorities of a directory', async () => {
    const own = await issue();
    await start(`ports { https = ${HTTPS_PORT} } ca_path = "${directory}/ca" cert_file = "${directory}/cert.pem"
      key_file = "${directory}/key.pem" verify_incoming_https = true`);
    const port = HTTPS_PORT;
    expect(await shown(port, own)).toBe(new X509Certificate(own.certificatePem).serialNumber);
  });

  test('that are missing leave HTTPS open, but every handshake fails', async () => {
    await start(`ports { https = ${HTTPS_PORT} }`);
    await expect(shown(HTTPS_PORT)).rejects.toThrow(/handshake failure/);
    expect(lines.join('\n')).not.toContain('cannot');
  });
});

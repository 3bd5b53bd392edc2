import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { systemClock } from '@konsul/runtime';
import { afterAll, expect, test } from 'vitest';
import { selfSigned } from '../../../../test/support/certificate-authority.js';
import { agentPorts, freePort, portsBlock } from '../../../../test/support/free-port.js';
import { loadAgentConfig } from '../../src/agent/load-agent-config.js';
import { startAgent } from '../../src/agent/start-agent.js';
import {
  createAgentAuthority,
  createAgentCertificate,
} from '../../src/certificates/agent-certificates.js';
import { createAgentLogger } from '../../src/telemetry/agent-logger.js';

const API_NAME = 'konsul-api.default.svc';
const directory = await mkdtemp(join(tmpdir(), 'konsul-certificates-'));
afterAll(() => rm(directory, { recursive: true }));

const life = { nowMs: Date.now(), days: 9 };
const form = { commonName: 'CA', domain: 'consul', permittedDomains: ['dc1.consul'], ...life };
const root = await createAgentAuthority(form);

async function save(name: string, text: string): Promise<string> {
  await writeFile(join(directory, name), text, { mode: 0o600 });
  return JSON.stringify(join(directory, name));
}

/** Runs a server with a security file. `verifies` dials its HTTPS port as a client that trusts one CA. */
async function withServer(
  settings: string,
  play: (verifies: (servername: string, ca: string) => Promise<boolean>) => Promise<void>,
): Promise<void> {
  const security = {
    format: 1,
    role: 'server',
    roots: [root.certificatePem],
    certificate: root.certificatePem,
    key: root.privateKeyPem,
    gossip_key: Buffer.alloc(32, 1).toString('base64'),
    join_token: '5b1d4b5c-6a06-4d1e-9c0a-0b2b6e3b8f11',
  };
  const port = await freePort();
  const hcl = `server = true
    bootstrap = true
    bind_addr = "127.0.0.1"
    data_dir = ${JSON.stringify(directory)}
    security_file = ${await save('security.json', JSON.stringify(security))}
    ${portsBlock({ ...(await agentPorts()), https: port })}
    ${settings}`;
  const config = await loadAgentConfig({ hcl: [hcl] });
  const logger = createAgentLogger({
    clock: systemClock,
    level: 'error',
    isJson: false,
    write() {},
  });
  const agent = await startAgent(config, { logger });
  try {
    await play(async (servername, ca) => {
      const socket = connect({
        host: '127.0.0.1',
        port,
        servername,
        ca,
        rejectUnauthorized: false,
      });
      await once(socket, 'secureConnect');
      socket.destroy();
      return socket.authorized;
    });
  } finally {
    await agent.stop();
  }
}

test("a server's certificate gains the name that DNS resolves, also if it is not due", async () => {
  const identity = {
    role: 'server',
    datacenter: 'dc1',
    domain: 'consul',
    ips: ['127.0.0.1'],
  } as const;
  await withServer('', async () => {
    const older = await createAgentCertificate(identity, root, life);
    await save('certificates/agent.pem', older.certificatePem + older.privateKeyPem);
  });
  await withServer('', async (verifies) => {
    const ca = await readFile(join(directory, 'certificates/ca.pem'), 'utf8');
    expect(await verifies('consul.service.dc1.consul', ca)).toBe(true);
    expect(await verifies('server.dc1.consul', ca)).toBe(true);
  });
});

test("beside a certificate of the user's, a server shows its own to those who ask for its name", async () => {
  const own = await selfSigned({ dnsName: API_NAME });
  const files = `cert_file = ${await save('tls.crt', own.certificatePem)}
    key_file = ${await save('tls.key', own.privateKeyPem)}`;
  await withServer(`tls { https { ${files} } }`, async (verifies) => {
    expect(await verifies(API_NAME, own.certificatePem)).toBe(true);
    expect(await verifies('server.dc1.consul', root.certificatePem)).toBe(true);
  });
});

import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { silentLogger } from '@konsul/runtime';
import { ManualClock } from '@konsul/runtime/testing/internal';
import { expect, onTestFinished, test } from 'vitest';
import { createAuthority } from '../../../../../test/support/certificate-authority.js';
import { loadConfig } from '../../config/load-config.js';
import { createCheckTrust } from './check-trust.js';
import { createProbe } from './create-probe.js';

test("a check presents the agent's current certificate to a service of the agent's CA", async () => {
  const authority = await createAuthority('Agents');
  const folder = mkdtempSync(join(tmpdir(), 'konsul-check-trust-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [ca, own] = [join(folder, 'ca.pem'), join(folder, 'own.pem')];
  const renew = async (dnsName: string): Promise<void> => {
    const { certificatePem, privateKeyPem } = await authority.issue({ dnsName });
    writeFileSync(own, `${certificatePem}\n${privateKeyPem}`);
  };
  writeFileSync(ca, authority.pem);
  await renew('first');
  const issued = await authority.issue({ dnsName: 'web', ip: '127.0.0.1' });
  const server = createServer(
    {
      cert: issued.certificatePem,
      key: issued.privateKeyPem,
      ca: authority.pem,
      requestCert: true,
    },
    ({ socket }, answer) => answer.end((socket as TLSSocket).getPeerCertificate().subjectaltname),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const files = { ca_file: ca, cert_file: own, key_file: own };
  const hcl = [JSON.stringify({ ...files, enable_agent_tls_for_checks: true })];
  const clock = new ManualClock();
  const config = await loadConfig({ hcl, isDev: true });
  const trust = createCheckTrust({ config, clock, logger: silentLogger });
  const http = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const probe = createProbe({ http }, { outputBytesMax: 100, trust });
  const passes = async (name: string): Promise<void> => {
    clock.advanceBy(10_000);
    const result = await probe?.(new AbortController().signal);
    expect(result).toEqual({ status: 'passing', output: expect.stringContaining(name) });
  };
  await passes('first');
  writeFileSync(own, 'half of a file');
  await passes('first');
  await renew('second');
  await passes('second');
});

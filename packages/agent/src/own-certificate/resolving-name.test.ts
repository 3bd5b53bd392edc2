import { nodeDisk, seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, onTestFinished, test, vi } from 'vitest';
import { stopAgentsAfterEach, temporaryDirectory } from '../../test/federation/agents.js';
import { createAgentCertificate } from '../certificates/agent-certificates.js';
import { createServerFile } from '../cli/commands/secure/security-files.js';
import { loadConfig } from '../config/load-config.js';
import { AgentConditions } from '../telemetry/conditions.js';
import { CertificateStore } from './certificate-store.js';
import { prepareCertificates } from './closed-cluster-certificate.js';

stopAgentsAfterEach();

test('on a full disk, a server starts with a certificate that lacks only the name that DNS resolves', async () => {
  const [clock, rng, logger] = [new VirtualClock(), seededRng(1), silentLogger];
  const world = { clock, rng, logger, conditions: new AgentConditions({ clock, logger }) };
  const life = { nowMs: clock.wallMs(), days: 10 };
  const security = await createServerFile({ domain: 'consul', ...life }, rng);
  const dataDirectory = await temporaryDirectory();
  const config = { ...(await loadConfig({ isDev: true })), dataDirectory, security };
  const { certificatePem, privateKeyPem } = await createAgentCertificate(
    { role: 'server', datacenter: 'dc1', domain: 'consul', ips: ['127.0.0.1'] },
    { certificatePem: security.certificate, privateKeyPem: security.key },
    life,
  );
  const store = new CertificateStore(dataDirectory, nodeDisk);
  await store.trust(security.roots);
  await store.write(certificatePem + privateKeyPem);

  const write = vi.spyOn(CertificateStore.prototype, 'write');
  onTestFinished(() => write.mockRestore());
  write.mockRejectedValue(Object.assign(new Error('ENOSPC: no space'), { code: 'ENOSPC' }));
  await prepareCertificates(config, world);
  expect(write).toHaveBeenCalledOnce();

  clock.advanceBy(6 * 86_400_000);
  await expect(prepareCertificates(config, world)).rejects.toThrow('ENOSPC');
});

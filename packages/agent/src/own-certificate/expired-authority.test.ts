import { seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { stopAgentsAfterEach, temporaryDirectory } from '../../test/federation/agents.js';
import { createServerFile } from '../cli/commands/secure/security-files.js';
import { loadConfig } from '../config/load-config.js';
import { AgentConditions } from '../telemetry/conditions.js';
import { prepareCertificates, renewCertificates } from './closed-cluster-certificate.js';

stopAgentsAfterEach();

test('a server with an expired authority starts, and has a condition until it gets a new one', async () => {
  const [clock, rng, logger] = [new VirtualClock(), seededRng(1), silentLogger];
  const conditions = new AgentConditions({ clock, logger });
  const world = { clock, rng, logger, conditions };
  const newFile = () => createServerFile({ domain: 'consul', nowMs: clock.wallMs(), days: 1 }, rng);
  const config = {
    ...(await loadConfig({ isDev: true })),
    dataDirectory: await temporaryDirectory(),
    security: await newFile(),
  };
  await prepareCertificates(config, world);
  clock.advanceBy(2 * 86_400_000);
  await prepareCertificates(config, world);

  const stop = renewCertificates(
    { config, requester: undefined, reload: async () => undefined },
    world,
  );
  const later = (): unknown => {
    clock.advanceBy(10_000);
    return conditions.list();
  };
  const evidence = expect.stringContaining('has expired on');
  await expect.poll(later).toMatchObject([{ name: 'certificate-renewal-failing', evidence }]);
  config.security = await newFile();
  await expect.poll(later).toEqual([]);
  stop();
});

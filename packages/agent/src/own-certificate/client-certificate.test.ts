import { seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, onTestFinished, test } from 'vitest';
import { stopAgentsAfterEach, temporaryDirectory } from '../../test/federation/agents.js';
import { loadConfig } from '../config/load-config.js';
import { AgentConditions } from '../telemetry/conditions.js';
import { ClientCertificate } from './client-certificate.js';

stopAgentsAfterEach();

test('a client agent that knows no server to ask for its certificate has a condition', async () => {
  const [clock, rng, logger] = [new VirtualClock(), seededRng(1), silentLogger];
  const conditions = new AgentConditions({ clock, logger });
  const config = await loadConfig({ isDev: true });
  const certificate = new ClientCertificate(await temporaryDirectory(), {
    clock,
    rng,
    logger,
    conditions,
  });
  await certificate.begin(config);
  onTestFinished(
    certificate.renew({ config, requester: undefined, reload: async () => undefined }),
  );
  const later = (): unknown => {
    clock.advanceBy(10_000);
    return conditions.list();
  };
  const evidence = 'no server is known to ask';
  await expect.poll(later).toMatchObject([{ name: 'certificate-renewal-failing', evidence }]);
});

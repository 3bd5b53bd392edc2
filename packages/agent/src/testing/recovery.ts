import type { SimulatedAgent } from './simulated-agent.js';
import type { SimulatedFederation } from './simulated-federation.js';

const FEDERATION = '/v1/operator/federation';
const TIMEOUT_MS = 2000;
const POLL_MS = 500;

/**
 * Waits until every agent reaches the leaders of all datacenters, and its own datacenter holds the
 * global data. It writes nothing, so that a test finds only its own data afterwards.
 */
export async function awaitRecovery(federation: SimulatedFederation): Promise<void> {
  for (;;) {
    const states = await Promise.all(federation.agents.map((agent) => isWell(federation, agent)));
    if (states.every(Boolean)) return;
    await federation.sleep(POLL_MS);
  }
}

async function isWell(
  { datacenters }: SimulatedFederation,
  agent: SimulatedAgent,
): Promise<boolean> {
  const read = async <Body>(path: string): Promise<Body | undefined> => {
    const answer = await agent
      .request('GET', path, { timeoutMs: TIMEOUT_MS })
      .catch(() => undefined);
    return answer?.status === 200 ? answer.json<Body>() : undefined;
  };
  for (const datacenter of datacenters) {
    if ((await read(`/v1/catalog/nodes?consistent&dc=${datacenter}`)) === undefined) return false;
  }
  const status = await read<{ readonly State: string }>(FEDERATION);
  return status?.State === 'open' || status?.State === 'level';
}

import { latencyOf } from '../../../src/testing/fault-script.js';
import { type SimulatedAgent, simulateFederation } from '../../../src/testing/index.js';
import { eraseDisk } from '../../support/erase-disk.js';
import { FEDERATION, type Status } from '../operator.js';
import type { Violation } from '../workload.js';
import { ALL_JOIN, ONE_HOLDER } from './promises.js';

/** The primary founds the federation after 10 s, and the others try to join every 5 s. */
const JOIN_MS = 30_000;
/** A lock that has passed from a session to the primary may wait for the session's TTL. */
const HANDOVER_MS = 30_000;

/**
 * Starts new datacenters that name one primary in their files, and at once a job in each that wants
 * the same global lock. A script cannot stage this, since it begins in a finished federation.
 */
export async function playFirstStart(seed: number): Promise<readonly Violation[]> {
  const federation = await simulateFederation({
    seed,
    acl: false,
    latency: latencyOf({ delayMs: 10 }),
  });
  const { world, agents, sleep } = federation;
  const violations: Violation[] = [];
  const holders = new Map<string, () => void>();
  const served = new Set<string>();
  const lead = (agent: SimulatedAgent): (() => Promise<unknown>) => {
    const client = agent.createClient();
    const leading = client.lead('global/cron', ({ signal }) => {
      const detail = `${agent.datacenter} leads beside ${[...holders.keys()].join(' and ')}`;
      if (holders.size > 0) violations.push({ promise: ONE_HOLDER, detail, calls: [] });
      served.add(agent.datacenter);
      return new Promise<void>((resolve) => {
        const end = (): void => resolve(void holders.delete(agent.datacenter));
        holders.set(agent.datacenter, end);
        signal.addEventListener('abort', end);
      });
    });
    return () => Promise.all([client.close(), leading.catch(() => undefined)]);
  };
  await federation.run(async () => {
    for (const { name } of agents) world.crash(name);
    await Promise.all(agents.map(({ name }) => eraseDisk(world.disk(name))));
    for (const { name } of agents) world.restart(name);
    const closers = agents.map(lead);
    await sleep(JOIN_MS);
    for (const agent of agents) {
      const { Primary } = (await agent.request('GET', FEDERATION)).json<Status>();
      const detail = `${agent.datacenter} has not joined after ${JOIN_MS / 1000} s`;
      if (Primary !== 'dc1') violations.push({ promise: ALL_JOIN, detail, calls: [] });
    }
    await closers[0]?.();
    await sleep(HANDOVER_MS);
    const detail = `only [${[...served]}] have led, although the job of dc1 has ended`;
    if (holders.size === 0) violations.push({ promise: ONE_HOLDER, detail, calls: [] });
    await Promise.all(closers.slice(1).map((close) => close()));
  });
  return violations;
}

// Simulated datacenters that only their files link, and whose files a test can change.
import type * as api from '@konsul/client/api';
import type { CliResult } from '../../src/cli/testing/fake-host.js';
import type { AgentConfig } from '../../src/config/agent-config.js';
import { planFederation } from '../../src/testing/federation-options.js';
import type { AgentPlace, FederationOptions } from '../../src/testing/index.js';
import { loadSimulatedConfig } from '../../src/testing/simulated-config.js';
import { startAgents } from '../../src/testing/simulated-federation.js';
import { DatacenterCalls, scenarioOf } from '../federation/simulated-calls.js';
import { type Elected, electedOf } from '../promotion/elected-federation.js';
import { hostAt } from '../support/agent-commands.js';
import { eraseDisk } from '../support/erase-disk.js';

export const HUB = 'area { peer_datacenter = ["dc2", "dc3"], relay_to = ["*"] }';
export const SPOKE = 'area { peer_datacenter = "dc1", retry_join = ["10.1.0.1"] }';

export interface Sites extends Elected {
  readonly lines: readonly string[];
  /** Replaces the file of each of these servers, and reloads those that run. */
  reload(hcl: string, ...servers: readonly string[]): Promise<void>;
  /** Starts servers with their present files, after ending those that run. */
  restart(...servers: readonly string[]): Promise<void>;
  /** Like `restart`, on empty disks. */
  rebuild(...servers: readonly string[]): Promise<void>;
  /** Waits for a leader, and returns its name. */
  leaderOf(datacenter: string): Promise<string>;
  /** The area with a peer, as an agent or a datacenter reads it from its leader. */
  area(at: string, peer: string): Promise<api.Area | undefined>;
  run(at: string, line: string): Promise<CliResult>;
  /** The causes that `explain` finds in the agent's own datacenter. */
  causes(at: string): Promise<readonly api.ExplanationCause[]>;
  untilMembers(...datacenters: readonly string[]): Promise<void>;
}

/** By default, dc1 is the hub of dc2 and dc3. `config` gives the first file of each agent. */
export async function inSites(
  options: Partial<FederationOptions>,
  play: (sites: Sites) => Promise<void>,
): Promise<void> {
  const { config: first = ({ datacenter }) => (datacenter === 'dc1' ? HUB : SPOKE) } = options;
  const files = new Map<string, string>();
  const lines: string[] = [];
  const plan = planFederation({
    seed: 1,
    topology: 'hub',
    ...options,
    config: (place: AgentPlace) => files.get(place.name) ?? first(place),
    onLog: ({ name }, line) => void lines.push(`${name} ${line}`),
  });
  const atStart = new Map<string, AgentConfig>();
  const federation = await startAgents(
    plan,
    () => undefined,
    async (_, place) => {
      const config = await loadSimulatedConfig(plan, place);
      atStart.set(place.name, config);
      return config;
    },
  );
  const { world, agent, sleep } = federation;
  const load = (name: string): Promise<AgentConfig> => loadSimulatedConfig(plan, agent(name));
  const scenario = electedOf(scenarioOf(federation));
  const { until, status } = scenario;
  const read = async <Answer>(at: string, path: string): Promise<Answer | undefined> => {
    const answer = await agent(at)
      .request('GET', `/v1/${path}`)
      .catch(() => undefined);
    return answer?.status === 200 ? answer.json<Answer>() : undefined;
  };
  const start = async (servers: readonly string[], isEmptied: boolean): Promise<void> => {
    for (const name of servers) if (world.isRunning(name)) world.crash(name);
    for (const name of servers) {
      if (isEmptied) await eraseDisk(world.disk(name));
      // Each start of a simulated agent reads this object.
      Object.assign(atStart.get(name) ?? {}, await load(name));
      world.restart(name);
    }
    await until(async () => servers.every((name) => agent(name).running !== undefined));
  };
  const sites: Sites = {
    ...scenario,
    lines,
    async reload(hcl, ...servers) {
      for (const name of servers) {
        files.set(name, hcl);
        await agent(name).running?.reload(await load(name));
      }
    },
    restart: (...servers) => start(servers, false),
    rebuild: (...servers) => start(servers, true),
    async leaderOf(datacenter) {
      let leader: string | undefined;
      await until(async () => {
        const asked = federation.namesIn(datacenter).find((name) => agent(name).running);
        const address = await read<string>(asked ?? datacenter, 'status/leader');
        leader = federation.agents.find((one) => address?.startsWith(`${one.address}:`))?.name;
        return leader !== undefined && world.isRunning(leader);
      });
      return leader ?? '';
    },
    async area(at, peer) {
      let areas: api.Area[] | undefined;
      await until(async () => {
        areas = await read<api.Area[]>(at, 'operator/area');
        return areas !== undefined;
      });
      return areas?.find(({ PeerDatacenter }) => PeerDatacenter === peer);
    },
    run: (at, line) =>
      Object.assign(hostAt(agent(at)), {
        env: { KONSUL_HTTP_TOKEN: federation.token },
        pause: sleep,
      }).run(...line.split(' ')),
    async causes(at) {
      const path = `GET internal/explain/${agent(at).datacenter}`;
      return (await new DatacenterCalls(federation, at).ok<api.Explanation>(path)).Causes;
    },
    untilMembers: (...names) =>
      until(async () => {
        const views = await Promise.all(names.map(status));
        return views.every(
          (view) => view?.Members.length === names.length && /open|level/.test(view.State),
        );
      }, 180_000),
  };
  await federation.run(async () => {
    await until(async () => federation.agents.every(({ running }) => running !== undefined));
    await play(sites);
  }, 3_600_000);
}

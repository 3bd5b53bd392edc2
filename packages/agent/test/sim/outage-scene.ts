import type { AgentConfig } from '../../src/config/agent-config.js';
import type { FederationOptions, SimulatedAgent } from '../../src/testing/index.js';
import {
  type DatacenterCalls,
  type Scenario,
  startScenario,
} from '../federation/simulated-calls.js';

export const USE_CACHE = 'dns_config { use_cache = true }';

/** An answer in one line, such as `10.9.1.1 stale` or `SERVFAIL`, and the time that it took. */
export interface Timed {
  readonly text: string;
  readonly tookMs: number;
}

export interface OutageScene extends Scenario {
  /** The agent whose DNS is asked: dc2's client agent, or else its server. */
  readonly agent: SimulatedAgent;
  /** @param question - a name without the domain, and perhaps a type: `web.service SRV`. */
  timed(question: string): Promise<Timed>;
  look(question: string): Promise<string>;
  /** Cuts a datacenter off from all others. */
  cut(datacenter: string): () => void;
  /** Takes the power from a machine, and starts it again. */
  restart(name?: string): Promise<void>;
  /** Reloads the agent with other settings of DNS. */
  reloadDns(changes: Partial<AgentConfig['dns']>): Promise<void>;
}

export async function inOutageScene(
  options: Partial<FederationOptions>,
  play: (scene: OutageScene) => Promise<void>,
  withinMs?: number,
): Promise<void> {
  const scenario = await startScenario({ config: () => USE_CACHE, ...options });
  await scenario.federation.run(async () => {
    const { federation, until } = scenario;
    const { world, namesIn, datacenters } = federation;
    const agent = federation.agent('dc2');
    const timed = async (question: string): Promise<Timed> => {
      const [name = '', type] = question.split(' ');
      const startedAtMs = world.clock.nowMs();
      const answer = await agent.resolve(name.endsWith('arpa') ? name : `${name}.consul`, type);
      const data = [...answer.answers, ...answer.additionals]
        .filter((record) => !['TXT', 'SOA'].includes(record.type))
        .map((record) => (record.data as { port?: number }).port ?? record.data);
      const words = [data.sort().join(',') || answer.code, ...(answer.isStale ? ['stale'] : [])];
      return { text: words.join(' '), tookMs: world.clock.nowMs() - startedAtMs };
    };
    await play({
      ...scenario,
      agent,
      timed,
      look: async (question) => (await timed(question)).text,
      cut: (datacenter) =>
        world.partition([
          namesIn(datacenter),
          namesIn(...datacenters.filter((other) => other !== datacenter)),
        ]),
      async restart(name = agent.name) {
        world.crash(name);
        world.restart(name);
        await federation.sleep(100);
        await until(async () => federation.agent(name).running !== undefined);
      },
      async reloadDns(changes) {
        const { config } = agent.running ?? {};
        if (config === undefined) throw new Error(`${agent.name} does not run`);
        const dns = { ...config.dns, ...changes };
        await agent.running?.reload({ ...config, dns, settings: { ...config.settings, dns } });
      },
    });
  }, withinMs);
}

/** Registers an instance with the tag `v1` at 10.9.D.`number`, where D is the datacenter's number. */
export async function register(
  at: DatacenterCalls,
  service: string,
  { number = 1, status = 'passing', ...more }: Record<string, unknown> = {},
): Promise<void> {
  await at.ok('PUT catalog/register', {
    Node: `host${number}`,
    Address: `10.9.${at.name.at(-1)}.${number}`,
    Service: { Service: service, Port: 80, Tags: ['v1'], ...more },
    Check: { CheckID: service, Name: service, ServiceID: service, Status: status },
  });
}

export function addQuery(
  at: DatacenterCalls,
  service: string,
  ...targets: string[]
): Promise<unknown> {
  const Service = { Service: service, Failover: { Datacenters: targets } };
  return at.ok('POST query', { Name: service, Service });
}

export function addResolver(
  at: DatacenterCalls,
  service: string,
  ...targets: string[]
): Promise<unknown> {
  const Failover = { '*': { Datacenters: targets } };
  return at.ok('PUT config', { Kind: 'service-resolver', Name: service, Failover });
}

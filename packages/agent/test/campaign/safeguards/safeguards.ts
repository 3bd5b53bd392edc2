// Services without an agent under faults that overlap, so that their safeguards meet.
import type { SimulatedHost } from '@konsul/simulation';
import { simulateFederation } from '../../../src/testing/index.js';
import type { RunResult } from '../run-script.js';
import { FleetFaults, WEB_COUNT } from './fleet-faults.js';
import { Ingress } from './ingress.js';
import { CAPACITY, Instances, RETURN_MS } from './instances.js';
import { holdLocks } from './locks.js';
import { PROMISES } from './promises.js';
import { Queries } from './queries.js';
import { inflictOnServers } from './server-faults.js';
import { INTERVAL_MS, Site } from './site.js';
import type { Round, SafeguardsStory } from './story.js';

const LOOK_MS = 8000;
const CRASH_MS = 20_000;
const REMOVAL = /(?:removed to make room|displaced a silent one at its address and port): id=(\S+)/;
const LIMITS = {
  instances: `max_instances = ${CAPACITY.instances}`,
  probes: `max_probes_per_second = ${(CAPACITY.probes * 1000) / INTERVAL_MS}`,
};

/**
 * Idle traffic is most of a run's CPU time, so Raft and gossip are slow. Callers return from a failover
 * at once, since a gradual return would leave open where a query belongs.
 */
function configOf({ limit }: SafeguardsStory): string {
  return `
    agentless { callers = ["10.0.0.0/24"], check_targets = ["10.7.0.0/16"], ${LIMITS[limit]} }
    failover_return_time = "0s"
    gossip_wan { probe_interval = "20s", gossip_interval = "5s" }
    gossip_lan { probe_interval = "2s", gossip_interval = "1s" }`;
}

export async function playSafeguards(
  story: SafeguardsStory,
  onLine?: (line: string) => void,
): Promise<RunResult> {
  let site: Site | undefined;
  const federation = await simulateFederation({
    seed: story.seed,
    acl: story.acl,
    serverCount: 3,
    datacenters: ['dc1', 'dc2'],
    topology: 'areas',
    world: { tracesNetwork: false },
    config: () => configOf(story),
    onLog: ({ name, datacenter }, line) => {
      onLine?.(`${name} ${Math.round(site?.nowMs ?? 0)} ${line}`);
      if (site && datacenter === 'dc1' && line.includes('leadership acquired'))
        site.electedMs = site.nowMs;
      const lostId = REMOVAL.exec(line)?.[1];
      if (lostId !== undefined) site?.lostIds.add(lostId);
    },
  });
  const balancer = await new Promise<SimulatedHost>((resolve) => {
    federation.world.addNode('balancer', resolve, { address: '10.0.0.2' });
  });
  site = new Site(federation, story, balancer);
  const play = new Play(site);
  const result = await site.play(story, () => play.run());
  return { ...result, violations: [...site.violations, ...result.violations] };
}

class Play {
  readonly #site: Site;
  readonly #instances: Instances;
  readonly #ingress: Ingress;
  readonly #queries: Queries;
  readonly #fleet: FleetFaults;
  #crashCount = 0;

  constructor(site: Site) {
    this.#site = site;
    this.#instances = new Instances(site);
    this.#ingress = new Ingress(site, this.#instances);
    this.#queries = new Queries(site, this.#instances);
    this.#fleet = new FleetFaults(site, this.#instances, this.#queries);
  }

  async run(): Promise<void> {
    const site = this.#site;
    try {
      await this.#start();
      for (const round of site.story.rounds) await this.#play(round);
      await site.federation.sleep(RETURN_MS);
      await site.until(PROMISES.steps, () => this.#instances.look());
    } finally {
      await site.stop();
    }
  }

  /** Starts the living, and fills the limit with the dead. */
  async #start(): Promise<void> {
    const site = this.#site;
    // No server of dc2 fails, and one costs less than three.
    for (const name of ['dc2-server3', 'dc2-server2'])
      await site.federation.agent(name).running?.leave();
    await this.#queries.start();
    await holdLocks(site);
    await this.#fleet.deploy('web', WEB_COUNT);
    await this.#fleet.deploy('batch', 2);
    await this.#ingress.start();
    await this.#instances.fill(() => this.#crash());
    // At the limit on instances it is refused, and `explain` must name it.
    await this.#fleet.deploy('late', 1);
    site.repeat(CRASH_MS, () => this.#crash());
    site.repeat(LOOK_MS, () => Promise.all([this.#instances.look(), this.#queries.look()]));
  }

  async #play({ servers, fleet, ingress }: Round): Promise<void> {
    const site = this.#site;
    const { sleep } = site.federation;
    await Promise.all([
      sleep(servers.delayMs).then(() => inflictOnServers(site, servers.fault, () => this.#crash())),
      sleep(fleet.delayMs).then(() => this.#fleet.inflict(fleet.fault)),
      sleep(ingress.delayMs).then(() => this.#ingress.fail(ingress)),
    ]);
  }

  /** A container registers at a new address, and dies. */
  async #crash(): Promise<void> {
    this.#crashCount += 1;
    const service = `worker${this.#crashCount % this.#site.story.crashLoopCount}`;
    await this.#instances.crash(service, this.#site.story.limit === 'probes' ? 'tcp' : 'ttl');
  }
}

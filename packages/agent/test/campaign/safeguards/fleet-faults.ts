import { type Instance, type Instances, RETURN_MS } from './instances.js';
import { AFTER_ELECTION_MS, FAILOVER_MS, type Queries } from './queries.js';
import { NEVER, type Site } from './site.js';
import type { FleetFault } from './story.js';

/** The hold of an outage needs three addresses. */
export const WEB_COUNT = 4;
/** Longer than two TTLs. */
const BALANCER_DOWN_MS = 45_000;
/** Long enough to be hidden. */
const CUT_OFF_MS = 105_000;
/** The time in which queries are asked after their bound has passed. */
const JUDGED_MS = 10_000;

/** The faults of the instances that send heartbeats. */
export class FleetFaults {
  readonly #site: Site;
  readonly #instances: Instances;
  readonly #queries: Queries;

  constructor(site: Site, instances: Instances, queries: Queries) {
    this.#site = site;
    this.#instances = instances;
    this.#queries = queries;
  }

  /** Starts some instances at once. */
  async deploy(service: string, count: number): Promise<void> {
    await Promise.all(Array.from({ length: count }, () => this.#instances.start(service, 'ttl')));
  }

  async inflict(fault: FleetFault): Promise<void> {
    if (fault === 'failed balancer') await this.#failBalancer();
    else if (fault === 'cut-off service') await this.#cutOff(this.#instances.living('batch'));
    else await this.#kill(fault === 'dead fleet' ? this.#beating() : this.#instances.living('web'));
    this.#site.count(`faults: ${fault}`);
  }

  async #kill(victims: readonly Instance[]): Promise<void> {
    const site = this.#site;
    for (const instance of victims) instance.state = 'dead';
    const diedMs = site.nowMs;
    this.#queries.diedMs = diedMs;
    const endMs = () =>
      Math.max(diedMs + FAILOVER_MS, site.electedMs + AFTER_ELECTION_MS) + JUDGED_MS;
    while (site.nowMs < endMs()) await site.federation.sleep(1000);
    await this.deploy('web', WEB_COUNT);
  }

  async #failBalancer(): Promise<void> {
    const site = this.#site;
    site.balancer.isDown = true;
    for (const instance of this.#beating()) instance.reachedMs = NEVER;
    await site.federation.sleep(BALANCER_DOWN_MS);
    site.balancer.isDown = false;
    for (const instance of this.#beating()) instance.reachedMs = site.nowMs + RETURN_MS;
  }

  async #cutOff(victims: readonly Instance[]): Promise<void> {
    const site = this.#site;
    for (const instance of victims) {
      instance.isCutOff = true;
      instance.reachedMs = NEVER;
      instance.gap = 'pushedOut';
    }
    await site.federation.sleep(CUT_OFF_MS);
    for (const instance of victims) {
      instance.isCutOff = false;
      instance.reachedMs = site.nowMs + RETURN_MS;
    }
  }

  #beating(): Instance[] {
    return this.#instances.living().filter(({ check }) => check === 'ttl');
  }
}

import type * as api from '@konsul/client/api';
import type { Instances } from './instances.js';
import { PROMISES } from './promises.js';
import { type Site, TTL_MS } from './site.js';

export const FAILOVER_MS: number = 2 * TTL_MS + 30_000;
/** The time that a new leader needs to find an instance dead. */
export const AFTER_ELECTION_MS: number = 2 * TTL_MS + 5000;
/** The address of the instance in dc2, which always lives. */
const ABROAD = '10.8.0.1';

/** Asks dc1 for the service `web` by a prepared query and by its global name. */
export class Queries {
  /** When instances of `web` last died. */
  diedMs: number = Number.NEGATIVE_INFINITY;
  readonly #site: Site;
  readonly #instances: Instances;

  constructor(site: Site, instances: Instances) {
    this.#site = site;
    this.#instances = instances;
  }

  async start(): Promise<void> {
    const site = this.#site;
    const { agent } = site.federation;
    const web = { Name: 'web', Address: ABROAD, Check: { TTL: '1h', Status: 'passing' } };
    await site.until(PROMISES.steps, () =>
      site.ask(agent('dc2'), 'PUT agent/service/register', web),
    );
    const Service = { Service: 'web', OnlyPassing: true, Failover: { Datacenters: ['dc2'] } };
    await site.until(PROMISES.steps, () => site.observe('POST query', { Name: 'near', Service }));
  }

  async look(): Promise<void> {
    const site = this.#site;
    const startMs = site.nowMs;
    const answer = await site.balancer.dispatch({ line: 'GET query/near/execute' });
    if (answer?.status !== 200) return;
    const { Nodes, Datacenter } = JSON.parse(answer.text) as api.PreparedQueryResult;
    const addresses = Nodes.map(({ Service }) => Service.Address);
    this.#judge('prepared query', addresses, startMs);
    if (Datacenter !== 'dc1') this.#judgeAbroad(startMs);
    // A server that is cut off knows nothing new about either datacenter.
    if ((site.recoveredMs.get(answer.server) ?? 0) > startMs) return;
    const global = await answer.server.resolve('web.service.global.consul').catch(() => undefined);
    if (global === undefined || (site.recoveredMs.get(answer.server) ?? 0) > startMs) return;
    const records = global.answers.map(({ data }) => `${data}`);
    this.#judge('global name', records, startMs);
  }

  #judge(kind: string, addresses: readonly string[], startMs: number): void {
    const site = this.#site;
    const living = [ABROAD, ...this.#instances.living('web').map(({ address }) => address)];
    if (addresses.some((address) => living.includes(address))) {
      const where = addresses.every((address) => address === ABROAD) ? 'only dc2' : 'dc1';
      site.count(`answers to a ${kind} with a living instance, from ${where}`);
    } else if (startMs - this.diedMs <= FAILOVER_MS) {
      site.count(`answers to a ${kind} with instances that have just died`);
    } else if (startMs - site.electedMs <= AFTER_ELECTION_MS) site.exempt('election');
    else site.fail(PROMISES.failover, `the ${kind} gives [${addresses}]`);
  }

  #judgeAbroad(startMs: number): void {
    const site = this.#site;
    const local = this.#instances.living('web').filter(({ state }) => state === 'registered');
    const reached = local.find(({ reachedMs }) => reachedMs < startMs);
    if (reached !== undefined) site.fail(PROMISES.local, `${reached.id} lives`);
    else if (local.some(({ settledMs }) => settledMs < startMs)) site.exempt('abroad');
  }
}

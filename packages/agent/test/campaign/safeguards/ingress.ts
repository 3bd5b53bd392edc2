import { Service } from '../discovery/service.js';
import { type Instance, type Instances, RETURN_MS } from './instances.js';
import { NEVER, type Site } from './site.js';
import type { Round } from './story.js';

const ADDRESS = '10.7.1.1';
/** A silent instance is hidden after this time, and may then be removed to make room. */
const HIDE_MS = 60_000;

/** Services that share the address and port of one ingress. */
export class Ingress {
  readonly #site: Site;
  readonly #instances: Instances;
  readonly #program: Service;

  constructor(site: Site, instances: Instances) {
    this.#site = site;
    this.#instances = instances;
    this.#program = new Service(site.federation.world, { kind: 'http', address: ADDRESS });
  }

  async start(): Promise<void> {
    for (const service of ['shop', 'billing', 'search']) await this.#add(service);
    this.#reachAll();
  }

  /** Stops the ingress. The registration arrives shortly before its return, when all are silent. */
  async fail({ arrival, downMs }: Round['ingress']): Promise<void> {
    const site = this.#site;
    const { sleep } = site.federation;
    const behind = this.#behind();
    for (const instance of behind) {
      instance.reachedMs = NEVER;
      if (downMs > HIDE_MS) instance.gap ??= 'pushedOut';
    }
    const reopen = this.#program.begin('stop');
    await sleep(downMs);
    const [first] = behind;
    // To the servers, a service that they have lost through a gap is as new as one that they never had.
    const isLost = first?.gap !== undefined && site.lostIds.has(first.id);
    if (first === undefined || arrival === 'new service') {
      await this.#add(`mail${this.#instances.all.length}`);
      this.#mayDisplace(behind);
    } else {
      if (arrival === 'new id') {
        first.state = 'dead';
        await this.#add(first.service);
      } else if (await this.#instances.register(first)) site.lostIds.delete(first.id);
      if (isLost) this.#mayDisplace(behind.slice(1));
    }
    reopen();
    this.#reachAll();
    site.count(`outages of the ingress, with a ${arrival}`);
  }

  /** Only HTTP checks tell the services behind an ingress from former owners of its port. */
  #mayDisplace(others: readonly Instance[]): void {
    if (this.#site.story.ingressCheck === 'tcp') for (const one of others) one.gap = 'tcpIngress';
  }

  #add(service: string): Promise<void> {
    return this.#instances.start(service, this.#site.story.ingressCheck, ADDRESS);
  }

  #behind(): Instance[] {
    return this.#instances.living().filter(({ address }) => address === ADDRESS);
  }

  #reachAll(): void {
    for (const instance of this.#behind()) instance.reachedMs = this.#site.nowMs + RETURN_MS;
  }
}

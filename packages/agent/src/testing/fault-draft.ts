import { pick, type Rng, randomBelow, shuffle } from '@konsul/runtime/internal';

/** The agents of a simulated federation, which faults can hit. */
export interface FaultTargets {
  readonly datacenters: readonly string[];
  /** In each datacenter. */
  readonly serverCount: number;
  readonly clientCount: number;
}

/** The random choices from which the faults of one run are made. */
export class FaultDraft {
  /** The datacenter that is the primary if all actions so far succeed. */
  primary: string;
  readonly datacenters: readonly string[];
  readonly #targets: FaultTargets;
  readonly #rng: Rng;

  constructor(rng: Rng, targets: FaultTargets) {
    this.#rng = rng;
    this.#targets = targets;
    this.datacenters = targets.datacenters;
    this.primary = targets.datacenters[0] as string;
  }

  between(min: number, max: number): number {
    return min + randomBelow(this.#rng, max - min + 1);
  }

  oneOf<Item>(items: readonly Item[]): Item {
    return pick(this.#rng, items) as Item;
  }

  someOf<Item>(items: readonly Item[], count: number): Item[] {
    return shuffle(this.#rng, items).slice(0, count);
  }

  othersThan(datacenter: string): string[] {
    return this.datacenters.filter((name) => name !== datacenter);
  }

  serversOf(datacenter: string): string[] {
    return namesOf(`${datacenter}-server`, this.#targets.serverCount);
  }

  agentsOf(datacenter: string): string[] {
    const clients = namesOf(`${datacenter}-client`, this.#targets.clientCount);
    return [...this.serversOf(datacenter), ...clients];
  }

  server(): string {
    return this.oneOf(this.datacenters.flatMap((name) => this.serversOf(name)));
  }

  agent(): string {
    const { clientCount } = this.#targets;
    if (clientCount === 0 || this.between(0, 3) !== 0) return this.server();
    return this.oneOf(this.datacenters.flatMap((name) => namesOf(`${name}-client`, clientCount)));
  }
}

function namesOf(stem: string, length: number): string[] {
  return Array.from({ length }, (_, at) => `${stem}${at + 1}`);
}

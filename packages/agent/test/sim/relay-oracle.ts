import type { Link } from './relay-network.js';

/** Whether a relay lets calls of a neighbour pass to a datacenter. */
export type RelayPolicy = (relay: string, neighbour: string, target: string) => boolean;

/** Computes which datacenters have a permitted route between them while certain links work. */
export class RelayOracle {
  readonly sinceMs: number;
  readonly #neighbours = new Map<string, string[]>();
  readonly #mayRelay: RelayPolicy;
  readonly #known = new Map<string, boolean>();

  constructor(links: readonly Link[], mayRelay: RelayPolicy, sinceMs: number) {
    this.sinceMs = sinceMs;
    this.#mayRelay = mayRelay;
    for (const { ends } of links) {
      const [one, other] = ends;
      this.#neighbours.set(one, [...(this.#neighbours.get(one) ?? []), other]);
      this.#neighbours.set(other, [...(this.#neighbours.get(other) ?? []), one]);
    }
  }

  hasRoute(from: string, to: string): boolean {
    const key = `${from}>${to}`;
    const known = this.#known.get(key) ?? this.#leads(from, to, []);
    this.#known.set(key, known);
    return known;
  }

  #leads(at: string, to: string, passed: readonly string[]): boolean {
    const before = passed.at(-1);
    if (at === to) return true;
    if (before !== undefined && !this.#mayRelay(at, before, to)) return false;
    return (this.#neighbours.get(at) ?? []).some(
      (next) => !passed.includes(next) && this.#leads(next, to, [...passed, at]),
    );
  }
}

import type { Fault } from '@konsul/simulation';
import type { SimulatedFederation } from '../../../src/testing/index.js';
import type { Observer } from './observer.js';

/**
 * Resolves the names by which a script follows a primary that moves: `primary`, `secondary1` and so
 * on, and `secondaries`. `-leader` or `-followers` after a datacenter's name chooses among its
 * servers. A name means what it meant when its step began.
 */
export class Names {
  readonly #federation: SimulatedFederation;
  readonly #observer: Observer;

  constructor(federation: SimulatedFederation, observer: Observer) {
    this.#federation = federation;
    this.#observer = observer;
  }

  datacenter(name: string): string {
    if (name === 'primary') return this.#observer.primary;
    const number = /^secondary(\d)$/.exec(name)?.[1];
    return (number && this.#secondaries()[Number(number) - 1]) || name;
  }

  /** The same fault with the names of agents. A fault of one machine is repeated for each. */
  faults(fault: Fault): readonly Fault[] {
    const all = (names: string | readonly string[] = this.#federation.datacenters): string[] =>
      [names].flat().flatMap((name) => this.#agents(name));
    if ('node' in fault) return all(fault.node).map((node) => ({ ...fault, node }));
    if (fault.type === 'cut') return [fault];
    if (fault.type !== 'partition') return [{ ...fault, from: all(fault.from), to: all(fault.to) }];
    // An agent that two groups name belongs to the first, so `dc2-leader | dc2` cuts a leader off.
    const groups = fault.groups.map((group, at) => {
      const earlier = all(fault.groups.slice(0, at).flat());
      return [...new Set(all(group))].filter((name) => !earlier.includes(name));
    });
    const filled = groups.filter((group) => group.length > 0);
    return filled.length < 2 ? [] : [{ ...fault, groups: filled }];
  }

  #secondaries(): readonly string[] {
    return this.#federation.datacenters.filter((name) => name !== this.#observer.primary);
  }

  #agents(name: string): readonly string[] {
    if (name === 'secondaries') return this.#federation.namesIn(...this.#secondaries());
    const [place = '', choice] = name.split('-');
    const datacenter = this.datacenter(place);
    const agents = this.#federation.namesIn(datacenter);
    const leader = this.#observer.leaderOf(datacenter);
    if (choice === 'leader') return [leader];
    if (choice === 'followers') return agents.filter((agent) => agent !== leader);
    return choice === undefined ? agents : [`${datacenter}-${choice}`];
  }
}

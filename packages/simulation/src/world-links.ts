import type { BandKind, Timeline } from './explain/timeline.js';
import type { MemoryNetwork } from './memory-network.js';
import { type Cut, type LinkScope, oneWayCut, partitionCut, type Undo } from './network-faults.js';
import type { LinkOptions } from './network-link.js';
import { requireDegradation, requireGroups, requireNames } from './world-checks.js';

export interface WorldLinksOptions {
  readonly network: MemoryNetwork;
  /** Throws for an unknown node. */
  readonly addressOf: (name: string) => string;
  readonly nameOfAddress: ReadonlyMap<string, string>;
  readonly note: (text: string) => void;
  readonly timeline: Timeline;
}

interface Degradation {
  readonly apply: () => Undo;
  undo: Undo;
}

/** The faults of the links between nodes. Each follows its nodes when their addresses change. */
export class WorldLinks {
  readonly #options: WorldLinksOptions;
  readonly #degradations = new Set<Degradation>();

  constructor(options: WorldLinksOptions) {
    this.#options = options;
  }

  partition(groups: readonly (readonly string[])[]): Undo {
    requireGroups(groups);
    for (const names of groups) this.#addresses(names);
    const text = groups.map((names) => names.join(' ')).join(' | ');
    return this.#cut(`partition ${text}`, groups.flat(), partitionCut(groups));
  }

  block(from: readonly string[], to: readonly string[]): Undo {
    for (const names of [from, to]) this.#addresses(names);
    return this.#cut(
      `block ${from.join(' ')} > ${to.join(' ')}`,
      [...from, ...to],
      oneWayCut(from, to),
    );
  }

  mute(from: readonly string[], to: readonly string[]): Undo {
    for (const names of [from, to]) this.#addresses(names);
    return this.#cut(
      `mute ${from.join(' ')} > ${to.join(' ')}`,
      [...from, ...to],
      oneWayCut(from, to),
      true,
    );
  }

  degrade(link: LinkOptions, scope: LinkScope): Undo {
    requireDegradation(link, scope);
    const from = scope.from === undefined ? undefined : [scope.from].flat();
    const to = scope.to === undefined ? undefined : [scope.to].flat();
    const apply = (): Undo =>
      this.#options.network.override(link, {
        ...(from === undefined ? {} : { from: this.#addresses(from) }),
        ...(to === undefined ? {} : { to: this.#addresses(to) }),
      });
    const degradation: Degradation = { apply, undo: apply() };
    this.#degradations.add(degradation);
    const sides = `${from?.join(' ') ?? '*'} > ${to?.join(' ') ?? '*'}`;
    const nodes = from === undefined || to === undefined ? (from ?? to ?? []) : [...from, ...to];
    return this.#fault('link', `degrade ${sides} ${JSON.stringify(link)}`, nodes, () => {
      this.#degradations.delete(degradation);
      degradation.undo();
    });
  }

  /** Must follow each change of an address, because the network keeps overrides by address. */
  followAddresses(): void {
    for (const degradation of this.#degradations) {
      degradation.undo();
      degradation.undo = degradation.apply();
    }
  }

  #cut(text: string, nodes: readonly string[], betweenNames: Cut, isDataOnly = false): Undo {
    const { network, nameOfAddress } = this.#options;
    const nameOf = (address: string): string => nameOfAddress.get(address) ?? '';
    const cut: Cut = (from, to) => betweenNames(nameOf(from), nameOf(to));
    return this.#fault('network', text, nodes, network.cut(cut, undefined, isDataOnly));
  }

  #fault(kind: BandKind, text: string, nodes: readonly string[], undo: Undo): Undo {
    this.#options.note(text);
    const endBand = this.#options.timeline.beginBand(kind, text, nodes);
    let isUndone = false;
    return () => {
      if (isUndone) return;
      isUndone = true;
      this.#options.note(`end of ${text}`);
      endBand();
      undo();
    };
  }

  #addresses(names: readonly string[]): string[] {
    requireNames(names);
    return names.map(this.#options.addressOf);
  }
}

import { option } from '@konsul/runtime/internal';
import { partitionCut, type Undo } from './network-faults.js';
import { checkArgument, refuseOption, requireOption } from './simulation-error.js';
import { requireGroups, requireNames } from './world-checks.js';

/** One address in the answer for a name. */
interface AddressRecord {
  readonly node: string;
  readonly address: string;
}

/** Changes the answer that the node `asker` gets. */
type Distortion = (
  records: readonly AddressRecord[],
  asker: string | undefined,
) => readonly AddressRecord[];

interface DnsName {
  nodes: readonly string[];
  readonly distortions: Set<Distortion>;
}

/**
 * The DNS of a world. A name resolves to the present addresses of those of its nodes that are
 * running, as a headless service of Kubernetes does. Nodes ask with `lookup`, and their transports
 * accept a name wherever they accept an address.
 */
export class SimulatedDns {
  readonly #names = new Map<string, DnsName>();
  readonly #runningAt: (node: string) => string | undefined;

  /** @param runningAt - gives the address of a node, or undefined unless it is running. */
  constructor(runningAt: (node: string) => string | undefined) {
    this.#runningAt = runningAt;
  }

  /** Defines a name, or replaces its nodes. The nodes may be added to the world later. */
  set(name: string, nodes: readonly string[]): void {
    checkArgument('name', name, option.text);
    requireOption('a string without spaces', ['name', name], /^\S+$/.test(name));
    requireNames(nodes);
    const distortions = this.#names.get(name)?.distortions ?? new Set<Distortion>();
    this.#names.set(name, { nodes: [...nodes], distortions });
  }

  /**
   * The addresses that the node `asker` gets for a name at this instant.
   *
   * @returns undefined when the name was never set.
   */
  resolve(name: string, asker?: string): string[] | undefined {
    const entry = this.#names.get(name);
    if (entry === undefined) return undefined;
    let records = this.#records(entry);
    for (const distort of entry.distortions) records = distort(records, asker);
    return records.map(({ address }) => address);
  }

  /** Leaves these nodes out of the answers for a name. */
  omit(name: string, nodes: readonly string[]): Undo {
    requireNames(nodes);
    return this.#distort(name, (records) => records.filter(({ node }) => !nodes.includes(node)));
  }

  /** Hides the nodes of each group from those of the other groups. */
  split(name: string, groups: readonly (readonly string[])[]): Undo {
    requireGroups(groups);
    const isHidden = partitionCut(groups);
    return this.#distort(name, (records, asker = '') =>
      records.filter(({ node }) => !isHidden(asker, node)),
    );
  }

  /** Keeps the present addresses as the answer for a name, as a cache does. */
  freeze(name: string): Undo {
    const frozen = this.#records(this.#entry(name));
    return this.#distort(name, () => frozen);
  }

  #records({ nodes }: DnsName): readonly AddressRecord[] {
    return nodes.flatMap((node) => {
      const address = this.#runningAt(node);
      return address === undefined ? [] : [{ node, address }];
    });
  }

  #distort(name: string, distortion: Distortion): Undo {
    const { distortions } = this.#entry(name);
    distortions.add(distortion);
    return () => void distortions.delete(distortion);
  }

  #entry(name: string): DnsName {
    return this.#names.get(name) ?? refuseUnknownName(name);
  }
}

/** @throws SimulationError `OPTION_INVALID`. */
export function refuseUnknownName(name: string): never {
  return refuseOption(`there is no DNS name ${name}; define it with world.dns.set`);
}

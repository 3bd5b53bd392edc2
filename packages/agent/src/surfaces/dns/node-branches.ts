import type { Clock } from '@konsul/runtime';

/** How long the list of node names is reused. Clients often ask repeatedly for missing names. */
const CACHED_MS = 10_000;

/** The functions that are needed to look up the names of nodes. */
export interface NodeBranchesOptions {
  readonly clock: Clock;
  /** Returns the names of all nodes. Without a datacenter, those of the agent's own. */
  readonly listNodes: (datacenter: string | undefined) => Promise<readonly string[]>;
}

interface Entry {
  readonly names: Promise<ReadonlySet<string>>;
  readonly expiresAtMs: number;
}

/**
 * Tracks the names that are only a suffix of a node's name, such as `example.com` for the node
 * `db.example.com`.
 */
export class NodeBranches {
  readonly #options: NodeBranchesOptions;
  readonly #entries = new Map<string | undefined, Entry>();

  constructor(options: NodeBranchesOptions) {
    this.#options = options;
  }

  /** Whether a name is a suffix of a node's name. Rejects if the nodes cannot be listed. */
  async has(name: string, datacenter: string | undefined): Promise<boolean> {
    return (await this.#namesOf(datacenter)).has(name);
  }

  #namesOf(datacenter: string | undefined): Promise<ReadonlySet<string>> {
    const { clock, listNodes } = this.#options;
    const known = this.#entries.get(datacenter);
    if (known !== undefined && clock.nowMs() < known.expiresAtMs) return known.names;
    const names = listNodes(datacenter).then(branchesOf);
    this.#entries.set(datacenter, { names, expiresAtMs: clock.nowMs() + CACHED_MS });
    // Do not store the list if the request fails, for example for a datacenter that does not exist.
    names.catch(() => this.#entries.delete(datacenter));
    return names;
  }
}

function branchesOf(nodes: readonly string[]): ReadonlySet<string> {
  const branches = new Set<string>();
  for (const node of nodes) {
    const name = node.toLowerCase();
    for (let dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
      branches.add(name.slice(dot + 1));
    }
  }
  return branches;
}

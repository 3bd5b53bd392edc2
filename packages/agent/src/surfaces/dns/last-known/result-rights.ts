import type { Clock } from '@konsul/runtime';
import { RightsWatch } from '../../../features/access/acl/agent/rights-watch.js';
import type { DatacenterRights } from '../../../features/access/acl/remote-rights.js';
import type { AclDemand } from '../../../request/access-rule.js';
import type { Requester } from '../../../request/requester.js';
import type { DnsNode, DnsPointer } from '../backend.js';
import { datacenterOf, type Item, isInstance, type Question, type Result } from './question.js';
import type { KeepingRules } from './rules.js';

/** The last known rights of the tokens behind a binding. They show a loss that happened between two runs. */
export interface SavedRights {
  readonly binding: string;
  /** Each token is named by the datacenter for which it was configured; the DNS token by ''. */
  readonly tokens: readonly (readonly [name: string, rights: readonly DatacenterRights[]])[];
}

export interface ResultRightsOptions {
  readonly rules: KeepingRules;
  readonly requester: Requester;
  readonly clock: Clock;
  readonly datacenter: string;
  readonly saved: () => SavedRights | undefined;
  readonly onChanged: (rights: SavedRights) => void;
}

interface Lookup {
  readonly question: Question;
  readonly result: Result;
}

/** The token that an item was read with, and the datacenter that has checked it. */
interface Source {
  readonly tokenName: string;
  readonly datacenter: string;
}

/** Finds the items of last results that their token may not see any more. */
export class ResultRights {
  readonly #options: ResultRightsOptions;
  readonly #watches = new Map<string, RightsWatch>();
  #binding = '';

  constructor(options: ResultRightsOptions) {
    this.#options = options;
  }

  /** Watches the rights that a result of the present binding depends on. */
  cover(lookup: Lookup): void {
    const { hasAccessControl, binding } = this.#options.rules;
    if (!hasAccessControl) return;
    if (binding !== this.#binding) this.stop();
    this.#binding = binding;
    for (const item of lookup.result.items) {
      const source = this.#sourceOf(item, lookup);
      if (source !== undefined) this.#watchOf(source.tokenName).cover(source.datacenter);
    }
  }

  isRevoked(item: Item, lookup: Lookup): boolean {
    if (this.#options.rules.binding !== this.#binding) return false;
    const source = this.#sourceOf(item, lookup);
    const watch = source && this.#watches.get(source.tokenName);
    if (source === undefined || watch === undefined) return false;
    if (watch.hasEnded(source.datacenter)) return true;
    const may = watch.allButLost(source.datacenter);
    return may !== undefined && !demandsOf(item, lookup).every(may);
  }

  stop(): void {
    for (const watch of this.#watches.values()) watch.stop();
    this.#watches.clear();
  }

  #sourceOf(item: Item, { question, result }: Lookup): Source | undefined {
    const { rules, datacenter: own } = this.#options;
    const isQuery = question.kind === 'query';
    if (question.kind === 'datacenter' || (isQuery && !result.usesCallerToken)) return undefined;
    // The own servers answer a lookup over several datacenters from their summaries.
    const datacenter = isInstance(item) && item.rank !== undefined ? own : datacenterOf(item);
    const asked = isQuery ? (question.datacenter ?? own) : datacenter;
    const hasToken = asked !== own && rules.tokenFor(asked) !== undefined;
    return { tokenName: hasToken ? asked : '', datacenter };
  }

  #watchOf(tokenName: string): RightsWatch {
    const { rules, onChanged } = this.#options;
    const watch =
      this.#watches.get(tokenName) ??
      new RightsWatch({
        ...this.#options,
        token: rules.tokenFor(tokenName) ?? rules.token,
        former: this.#saved().get(tokenName),
        onChanged: (): void => {
          const tokens = [...this.#saved().set(tokenName, watch.latest)];
          onChanged({ binding: this.#binding, tokens });
        },
      });
    this.#watches.set(tokenName, watch);
    return watch;
  }

  #saved(): Map<string, readonly DatacenterRights[]> {
    const saved = this.#options.saved();
    return new Map(saved?.binding === this.#binding ? saved.tokens : []);
  }
}

function demandsOf(item: Item, { question, result }: Lookup): readonly AclDemand[] {
  const read = (resource: 'node' | 'service', name = ''): AclDemand => ({
    resource,
    name,
    access: 'read',
  });
  if (isInstance(item)) {
    const { node, service = result.service } = item;
    const ofDestination = question.isConnect ? [read('service', result.service)] : [];
    return [read('node', node.node), read('service', service), ...ofDestination];
  }
  const other = item as DnsNode | DnsPointer;
  return ['node' in other ? read('node', other.node) : read(other.kind, other.name)];
}

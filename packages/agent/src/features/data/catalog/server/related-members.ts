import { nodeIdOf } from '../../../../cluster/gossip/merge-rule.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import { tableKey } from '../../../../store/byte-string.js';

/**
 * Finds the members that compete for one node of the catalogue, and so must be compared with it
 * together: those with one node id, and those whose names differ only in case.
 */
export class RelatedMembers {
  readonly #namesByKey = new Map<string, readonly string[]>();
  readonly #keysByName = new Map<string, readonly string[]>();

  has(name: string): boolean {
    return this.#keysByName.has(name);
  }

  add(member: PoolMember): void {
    const { name } = member;
    const id = nodeIdOf(member);
    const keys = id === '' ? [nameKey(name)] : [nameKey(name), `id ${id}`];
    this.#keysByName.set(name, keys);
    for (const key of keys) this.#namesByKey.set(key, [...(this.#namesByKey.get(key) ?? []), name]);
  }

  /**
   * Records the change of a member; `member` is undefined if the pool has forgotten it.
   *
   * @returns its name, and the names of all that were or are related to it.
   */
  change(name: string, member: PoolMember | undefined): ReadonlySet<string> {
    const before = this.#around(name);
    for (const key of this.#keysByName.get(name) ?? []) {
      const others = (this.#namesByKey.get(key) ?? []).filter((other) => other !== name);
      if (others.length > 0) this.#namesByKey.set(key, others);
      else this.#namesByKey.delete(key);
    }
    this.#keysByName.delete(name);
    if (member !== undefined) this.add(member);
    return new Set([...before, ...this.#around(name)]);
  }

  #around(name: string): ReadonlySet<string> {
    const names = new Set([name]);
    const keys = new Set(this.#keysByName.get(name) ?? [nameKey(name)]);
    // The loop also visits the keys that it adds.
    for (const key of keys) {
      for (const other of this.#namesByKey.get(key) ?? []) {
        names.add(other);
        for (const next of this.#keysByName.get(other) ?? []) keys.add(next);
      }
    }
    return names;
  }
}

function nameKey(name: string): string {
  return `name ${tableKey(name)}`;
}

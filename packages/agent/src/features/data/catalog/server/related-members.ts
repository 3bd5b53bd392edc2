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

  get size(): number {
    return this.#keysByName.size;
  }

  /** Records a member. It keeps an equal record, so that a comparison at rest leaves little garbage. */
  set(member: PoolMember): void {
    const { name } = member;
    const id = nodeIdOf(member);
    const idKey = id === '' ? undefined : `id ${id}`;
    const known = this.#keysByName.get(name);
    if (known !== undefined && known[1] === idKey) return;
    this.#delete(name);
    const keys = idKey === undefined ? [nameKey(name)] : [nameKey(name), idKey];
    this.#keysByName.set(name, keys);
    for (const key of keys)
      this.#namesByKey.set(key, this.#namesByKey.get(key)?.concat(name) ?? [name]);
  }

  /**
   * Records the change of a member; `member` is undefined if the pool has forgotten it.
   *
   * @returns its name, and the names of all that were or are related to it.
   */
  change(name: string, member: PoolMember | undefined): ReadonlySet<string> {
    const before = this.#around(name);
    if (member === undefined) this.#delete(name);
    else this.set(member);
    return new Set([...before, ...this.#around(name)]);
  }

  #delete(name: string): void {
    for (const key of this.#keysByName.get(name) ?? []) {
      const others = (this.#namesByKey.get(key) ?? []).filter((other) => other !== name);
      if (others.length > 0) this.#namesByKey.set(key, others);
      else this.#namesByKey.delete(key);
    }
    this.#keysByName.delete(name);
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

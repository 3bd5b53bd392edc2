import type { Serf, SerfMember } from '@konsul/serf';
import { tableKey } from '../../store/byte-string.js';
import { withoutFormerSegments } from './former-names.js';
import type { PoolMember } from './pool-member.js';

type Pool = Pick<Serf, 'on' | 'member' | 'members'>;

/** Returns the key under which a member is found; undefined leaves it out. */
export type MemberKey = (member: PoolMember) => string | undefined;

interface Index {
  readonly namesByKey: Map<string, Set<string>>;
  readonly keyByName: Map<string, string>;
}

const NO_NAMES: ReadonlySet<string> = new Set();

/**
 * Finds and counts the members of the LAN pool and of all segments, without a walk through them.
 * Each name has one entry, as in {@link withoutFormerSegments}.
 */
export class DatacenterMembers {
  readonly #pools: readonly Pool[];
  readonly #indexes = new Map<MemberKey, Index>();

  /** @param pools - the LAN pool, then the segments. */
  constructor(pools: readonly Pool[]) {
    this.#pools = pools;
    this.index(foldedName);
    for (const pool of pools) {
      pool.on('members-changed', (events) => {
        for (const { members } of events) for (const { name } of members) this.#changed(name);
      });
    }
  }

  get(name: string): SerfMember | undefined {
    return withoutFormerSegments([this.#pools.flatMap((pool) => pool.member(name) ?? [])])[0];
  }

  /** Like {@link get}, but ignores letter case, as the catalogue does. */
  find(name: string): SerfMember | undefined {
    const [other = name.toLowerCase()] = this.namesWith(foldedName, tableKey(name));
    return this.get(name) ?? this.get(other);
  }

  /**
   * Builds the index of a function, which events keep up to date from then on. That walks all
   * members once, so call it before they arrive. No event tells of a change between `alive` and
   * `leaving`, so the function must give both the same key.
   */
  index(keyOf: MemberKey): void {
    if (this.#indexes.has(keyOf)) return;
    const index: Index = { namesByKey: new Map(), keyByName: new Map() };
    this.#indexes.set(keyOf, index);
    const all = withoutFormerSegments(this.#pools.map((pool) => pool.members()));
    for (const member of all) setKey(index, member.name, keyOf(member));
  }

  /** The names of the members with a key. `keyOf` must be a constant, since it names the index. */
  namesWith(keyOf: MemberKey, key: string): ReadonlySet<string> {
    return this.groups(keyOf).get(key) ?? NO_NAMES;
  }

  /** The names of the members by their keys, as in {@link namesWith}. */
  groups(keyOf: MemberKey): ReadonlyMap<string, ReadonlySet<string>> {
    this.index(keyOf);
    return this.#indexes.get(keyOf)?.namesByKey ?? new Map();
  }

  #changed(name: string): void {
    const member = this.get(name);
    for (const [keyOf, index] of this.#indexes) setKey(index, name, member && keyOf(member));
  }
}

/** A name in lower case needs no entry: it is found by itself. */
function foldedName({ name }: PoolMember): string | undefined {
  return name === name.toLowerCase() ? undefined : tableKey(name);
}

function setKey({ namesByKey, keyByName }: Index, name: string, key: string | undefined): void {
  const former = keyByName.get(name);
  if (former === key) return;
  if (former !== undefined) {
    const names = namesByKey.get(former);
    names?.delete(name);
    if (names?.size === 0) namesByKey.delete(former);
    keyByName.delete(name);
  }
  if (key === undefined) return;
  keyByName.set(name, key);
  namesByKey.set(key, (namesByKey.get(key) ?? new Set<string>()).add(name));
}

import { invariant } from '@konsul/runtime/core/internal';
import { drawOf, hashKey, type MemberSeeds, type RingKey, seedsOf } from './key-hash.js';

/** Anything that can own keys. Only its name and weight decide which. */
export interface Named {
  readonly name: string;
}

/** A member with its share of the keys. */
export interface Weighted<Member extends Named> {
  readonly member: Member;
  /** A finite number, relative to the weights of the others. With 0 the member owns no keys. */
  readonly weight: number;
}

interface Entry<Member extends Named> extends Weighted<Member>, MemberSeeds {}

/** Some members. A lookup reads their numbers from the arrays, which is several times quicker. */
interface Bucket<Member extends Named> {
  readonly entries: readonly Entry<Member>[];
  /** The mask and the factor of each entry. */
  readonly seeds: Int32Array;
  readonly weightMax: number;
}

/** A change copies the list of buckets and one bucket, so both are short with 10,000 members. */
const BUCKET_COUNT = 128;
const DRAW_COUNT = 2 ** 32;

/**
 * Assigns keys to members by weighted rendezvous hashing: each member draws a cost for the key, and
 * the lowest costs win. The result depends only on the members' names and weights. A placement
 * never changes; `with` makes a new one that shares most of its memory.
 *
 * Source: Thaler and Ravishankar, 1998; the weights by Schindelhauer and Schomaker, 2005.
 */
export class Placement<Member extends Named> {
  #buckets: readonly (Bucket<Member> | undefined)[] = [];
  #filled: readonly Bucket<Member>[] = [];
  #size = 0;

  /** The number of members that can own keys. */
  get size(): number {
    return this.#size;
  }

  /** Adds, replaces or, for a weight of 0, removes members. The last change of a name counts. */
  with(changes: Iterable<Weighted<Member>>): Placement<Member> {
    const changed = new Map<number, Map<string, Entry<Member>>>();
    for (const { member, weight } of changes) {
      invariant(Number.isFinite(weight) && weight >= 0, 'a weight is finite and not negative');
      const { mask, factor } = seedsOf(member.name);
      const index = bucketIndex(mask);
      const entries = changed.get(index) ?? new Map<string, Entry<Member>>();
      changed.set(index, entries.set(member.name, { member, weight, mask, factor }));
    }
    const buckets = [...this.#buckets];
    for (const [index, entries] of changed) {
      const kept = buckets[index]?.entries.filter(({ member }) => !entries.has(member.name)) ?? [];
      buckets[index] = bucketOf([...kept, ...entries.values()].filter(({ weight }) => weight > 0));
    }
    const next = new Placement<Member>();
    next.#buckets = buckets;
    next.#filled = buckets.filter((bucket) => bucket !== undefined);
    next.#size = next.#filled.reduce((sum, { entries }) => sum + entries.length, 0);
    return next;
  }

  /** All members that can own keys, ordered by name. */
  members(): Member[] {
    return this.#filled
      .flatMap(({ entries }) => entries.map(({ member }) => member))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** The weight of a member; 0 for a name that is not in the placement. */
  weightOf(name: string): number {
    const entries = this.#buckets[bucketIndex(seedsOf(name).mask)]?.entries;
    return entries?.find(({ member }) => member.name === name)?.weight ?? 0;
  }

  /** The first owner of a key; undefined without members. */
  owner(key: RingKey): Member | undefined {
    return this.owners(key, 1)[0];
  }

  /** `count` distinct owners of a key, the first one first; all members if there are fewer. */
  owners(key: RingKey, count: number): Member[] {
    const keyHash = hashKey(key);
    const owners: Member[] = [];
    const costs: number[] = [];
    let costMax = count < 1 ? 0 : Number.POSITIVE_INFINITY;
    for (const { entries, seeds, weightMax } of this.#filled) {
      // A cost is at least draw / DRAW_COUNT / weight, which rules out most members without a logarithm.
      const scale = weightMax * DRAW_COUNT;
      for (let at = 0; at < entries.length; at += 1) {
        const draw = drawOf(keyHash, seeds[2 * at] as number, seeds[2 * at + 1] as number);
        if (draw > costMax * scale) continue;
        const { member, weight } = entries[at] as Entry<Member>;
        const cost = costOf(draw, weight);
        let place = owners.length;
        for (; place > 0; place -= 1) {
          const otherCost = costs[place - 1] as number;
          const other = owners[place - 1] as Member;
          if (otherCost < cost || (otherCost === cost && other.name < member.name)) break;
          if (place >= count) continue;
          costs[place] = otherCost;
          owners[place] = other;
        }
        if (place >= count) continue;
        costs[place] = cost;
        owners[place] = member;
        if (owners.length === count) costMax = costs[count - 1] as number;
      }
    }
    return owners;
  }
}

/** Exponentially distributed at the rate `weight`, so a member wins in proportion to its weight. */
export function costOf(draw: number, weight: number): number {
  return -Math.log(1 - (draw + 0.5) / DRAW_COUNT) / weight;
}

function bucketIndex(mask: number): number {
  return mask & (BUCKET_COUNT - 1);
}

function bucketOf<Member extends Named>(
  entries: readonly Entry<Member>[],
): Bucket<Member> | undefined {
  if (entries.length === 0) return undefined;
  const seeds = new Int32Array(2 * entries.length);
  let weightMax = 0;
  entries.forEach(({ mask, factor, weight }, at) => {
    seeds[2 * at] = mask;
    seeds[2 * at + 1] = factor;
    weightMax = Math.max(weightMax, weight);
  });
  return { entries, seeds, weightMax };
}

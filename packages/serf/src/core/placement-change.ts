import { drawOf, hashKey, type RingKey, seedsOf } from './key-hash.js';
import { costOf, type Named, Placement } from './placement.js';

/** Two placements, and the members whose weight differs between them. */
export interface PlacementChange<Member extends Named> {
  readonly before: Placement<Member>;
  readonly after: Placement<Member>;
  readonly changed: readonly Member[];
  /** The number of owners of each key. */
  readonly replicas: number;
}

/**
 * The keys that a member has lost or gained by a change. A member's rank for a key can only change if
 * a changed member draws a lower cost. So the keys that it holds need no full lookup after a few joins
 * in a large pool.
 */
export function movedKeys<Member extends Named, Key extends RingKey>(
  { before, after, changed, replicas }: PlacementChange<Member>,
  asked: { readonly name: string; readonly keys: Iterable<Key>; readonly way: 'lost' | 'gained' },
): Key[] {
  const { name, keys, way } = asked;
  const [owning, other] = way === 'lost' ? [before, after] : [after, before];
  const ownWeight = owning.weightOf(name);
  if (ownWeight === 0) return [];
  const isOwner = (placement: Placement<Member>, key: Key): boolean =>
    placement.owners(key, replicas).some((owner) => owner.name === name);
  const { mask, factor } = seedsOf(name);
  const rivals = new Placement<Member>().with(
    changed.map((member) => ({ member, weight: other.weightOf(member.name) })),
  );
  const isChanged = ownWeight !== other.weightOf(name);
  const mayHaveMoved = (key: Key): boolean => {
    const rival = rivals.owner(key);
    if (rival === undefined) return false;
    const keyHash = hashKey(key);
    const seeds = seedsOf(rival.name);
    const rivalCost = costOf(
      drawOf(keyHash, seeds.mask, seeds.factor),
      rivals.weightOf(rival.name),
    );
    return rivalCost <= costOf(drawOf(keyHash, mask, factor), ownWeight);
  };
  return [...keys].filter(
    (key) => (isChanged || mayHaveMoved(key)) && isOwner(owning, key) && !isOwner(other, key),
  );
}

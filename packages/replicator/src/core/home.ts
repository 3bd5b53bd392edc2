import { type Claim, compareTexts } from './claim.js';

/**
 * How a datacenter came to be recorded as the home.
 *
 * - `assumed`: it was the primary when a federation without a home got one.
 * - `kept`: it was the home before a removal of another member.
 * - `named`: an operator made it the primary, or removed the former home.
 */
export type HomeSource = 'assumed' | 'kept' | 'named';

/** The sources, from the weakest to the strongest. The positions are their numbers on the wire. */
export const HOME_SOURCES: readonly HomeSource[] = ['assumed', 'kept', 'named'];

/**
 * The home of a federation: the datacenter that an operator last made the primary. Elections do not
 * move it. Each datacenter keeps the highest home that it has heard of, by `compareHomes`.
 */
export interface Home {
  readonly datacenter: string;
  readonly source: HomeSource;
  /** `cuts` and `epoch` are those of the claim under which the home was recorded. */
  readonly cuts: number;
  readonly epoch: number;
  /** The home's decision about a request that no access rule matches; absent: it has not said. */
  readonly defaultPolicy?: 'allow' | 'deny' | undefined;
  /** Rises with each change of `defaultPolicy`. */
  readonly revision: number;
}

/**
 * Orders all homes; the result is negative if `one` is lower. A later decision of an operator beats
 * an earlier one. Of two assumed homes the earlier wins, because an election may lie between them.
 */
export function compareHomes(one: Home, other: Home): number {
  const isAssumed = one.source === 'assumed';
  if (isAssumed !== (other.source === 'assumed')) return isAssumed ? -1 : 1;
  const byAge = one.cuts - other.cuts || one.epoch - other.epoch;
  return (
    (isAssumed ? -byAge : byAge) ||
    HOME_SOURCES.indexOf(one.source) - HOME_SOURCES.indexOf(other.source) ||
    compareTexts(one.datacenter, other.datacenter) ||
    one.revision - other.revision ||
    compareTexts(one.defaultPolicy ?? '', other.defaultPolicy ?? '')
  );
}

/** The home for a federation that has none: the primary of this claim. */
export function assumedHome({ primary, cuts, epoch }: Claim): Home {
  return { datacenter: primary, source: 'assumed', cuts, epoch, revision: 0 };
}

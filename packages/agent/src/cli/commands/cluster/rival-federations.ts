import type { Member } from './member.js';

/** A federation, one of several that the reachable datacenters belong to. */
interface Federation {
  /** The answering member with the highest epoch. */
  readonly leading: Member;
  readonly names: readonly string[];
}

/** How to unite two federations. */
export interface Union {
  /** The datacenters that leave their federation. */
  readonly yielding: readonly string[];
  /** The primary of the federation that they join. */
  readonly primary: string;
  readonly advice: string;
}

/**
 * Lists the merges that unite all visible federations with the least loss of data. The list is
 * empty if there is only one federation.
 */
export function unionsOf(all: readonly Member[]): readonly Union[] {
  const [kept, ...others] = federationsOf(all);
  return kept === undefined ? [] : others.map((other) => unionOf(kept, other));
}

/**
 * The visible federations, sorted by how much they would lose by joining another; the one that
 * would lose most comes first.
 */
function federationsOf(all: readonly Member[]): readonly Federation[] {
  const groups = new Map<string, Member[]>();
  for (const one of all) {
    if (one.error !== '' || one.federation === '') continue;
    groups.set(one.federation, [...(groups.get(one.federation) ?? []), one]);
  }
  return [...groups.values()]
    .map((members) => ({
      leading: members.reduce((best, one) => (one.epoch > best.epoch ? one : best)),
      names: members.map(({ name }) => name),
    }))
    .sort((one, other) => compareWeights(other.leading, one.leading));
}

/**
 * Compares how much two federations would lose by joining each other: by their number of members,
 * then their epoch, then their number of items. A datacenter that lost its data creates a new
 * federation with one member, in the first epoch and with few items. That federation must be the
 * one that joins.
 */
function compareWeights(one: Member, other: Member): number {
  return (
    one.listed.length - other.listed.length ||
    one.epoch - other.epoch ||
    one.itemCount - other.itemCount ||
    (one.federation < other.federation ? 1 : -1)
  );
}

function unionOf(kept: Federation, other: Federation): Union {
  const { names: yielding, leading } = other;
  // The federation that is kept may have lost its primary: that datacenter may have lost its data
  // and then created the other federation.
  const isPrimaryLost = yielding.includes(kept.leading.primary);
  const primary = isPrimaryLost ? kept.leading.name : kept.leading.primary;
  const place = yielding.includes(leading.primary) ? leading.primary : yielding.join(', ');
  const rest = leading.listed.filter((name) => name !== leading.primary);
  const steps = [
    ...(isPrimaryLost ? [`"datacenter promote" at ${primary}`] : []),
    ...rest.map((name) => `"datacenter remove ${name}" at ${leading.primary}`),
    `"datacenter federate -primary=${primary}" at ${rest.length === 0 ? place : yielding.join(', ')}`,
  ];
  const advice = `${yielding.join(', ')} and ${primary} are in different federations; to join that of ${primary}, which loses least: ${steps.join(', then ')}`;
  return { yielding, primary, advice };
}

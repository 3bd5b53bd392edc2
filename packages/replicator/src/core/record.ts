import { type Claim, compareTexts, isSameClaim } from './claim.js';
import type { Home } from './home.js';

/**
 * A datacenter's view of its federation: primary, members and secrets. A datacenter outside any
 * federation has no record.
 */
export interface FederationRecord extends Claim {
  /** The id of the federation, which is no secret. */
  readonly id: string;
  /**
   * The secrets of the federation, newest first. Only the servers of members know them, so knowing
   * the newest one proves membership. Each removal of a datacenter adds a new secret. The older
   * ones let a member that was cut off during a removal recognise the record. Empty in messages
   * that must not reveal the secrets. Invariant: at most 8.
   */
  readonly secrets: readonly string[];
  /** The names of the member datacenters, sorted. */
  readonly members: readonly string[];
  /** The names of removed datacenters. */
  readonly gone: readonly string[];
  /** Absent if elections were never turned on. Releases without elections drop the field. */
  readonly group?: ElectionGroup | undefined;
  /** Absent until a command has brought one. */
  readonly home?: Home | undefined;
}

/**
 * The name of the datacenter that an operator last made the primary. The primary stands in if no
 * home is recorded, or if the home was removed.
 */
export function homeOf({ home, gone, primary }: FederationRecord): string {
  return home === undefined || gone.includes(home.datacenter) ? primary : home.datacenter;
}

/** Names the Raft group of datacenters that elects the primary. */
export interface ElectionGroup {
  /** Rises whenever elections are turned on or off. */
  readonly generation: number;
  /** A random id; empty while elections are off. */
  readonly id: string;
}

/** Whether the federation's primary is elected, and not named by an operator. */
export function hasElections(record: FederationRecord | undefined): boolean {
  return (record?.group?.id ?? '') !== '';
}

/** Compares the election groups of two records. The result is negative if that of `one` is older. */
export function compareGroups(one: FederationRecord, other: FederationRecord): number {
  return (
    (one.group?.generation ?? 0) - (other.group?.generation ?? 0) ||
    compareTexts(one.group?.id ?? '', other.group?.id ?? '')
  );
}

/**
 * Whether a claim comes from outside the elections that this datacenter knows: from an earlier
 * group, or from an operator at a datacenter that knew none. Its primary may lack durable writes, so no
 * datacenter follows it.
 */
export function isUnelected(heard: FederationRecord, own: FederationRecord): boolean {
  return hasElections(own) && compareGroups(heard, own) < 0;
}

/**
 * Whether a claim has a removal that this datacenter has missed, although its `cuts` are no higher:
 * a promotion without a majority has raised them here. Such a claim cannot be ignored, because its
 * members ignore every datacenter without the new secret. A claim arrives without secrets only if
 * its sender has a newer one.
 */
export function isRemovalMissed(heard: FederationRecord, own: FederationRecord): boolean {
  const [newest = ''] = heard.secrets;
  return own.group !== undefined && heard.cuts <= own.cuts && !own.secrets.includes(newest);
}

/** Adds a missed removal to this datacenter's record. The resulting claim exceeds both. */
export function withMissedRemoval(
  heard: FederationRecord,
  own: FederationRecord,
): FederationRecord {
  const staying = own.members.filter((name) => !heard.gone.includes(name));
  const epoch = Math.max(heard.epoch, own.epoch);
  return { ...enlist(heard, staying), cuts: own.cuts + 1, epoch };
}

/** Maximum number of secrets. A member that misses more removals than this must join again. */
export const SECRETS_MAX = 8;

/**
 * Whether two records belong to the same federation: one must include the other's newest secret. If
 * two primaries each remove a datacenter while they are out of contact, their secrets diverge and
 * the federation has split in two.
 */
export function isOneFederation(one: FederationRecord, other: FederationRecord): boolean {
  const knows = ({ secrets }: FederationRecord, [newest = '']: readonly string[]): boolean =>
    secrets.includes(newest);
  return one.id === other.id && (knows(one, other.secrets) || knows(other, one.secrets));
}

/** Whether two records have the same federation, claim and election group. */
export function isInAgreement(one: FederationRecord, other: FederationRecord | undefined): boolean {
  return one.id === other?.id && isSameClaim(one, other) && compareGroups(one, other) === 0;
}

/** Whether a heard record lists the same members as this datacenter's own. */
export function knowsMembers(heard: FederationRecord, own: FederationRecord | undefined): boolean {
  return heard.members.join('\n') === own?.members.join('\n');
}

/** Adds these datacenters to the members, even if they were removed before. */
export function enlist(record: FederationRecord, names: readonly string[]): FederationRecord {
  const { members, gone } = record;
  if (names.every((name) => members.includes(name))) return record;
  return {
    ...record,
    members: uniteNames(members, names),
    gone: gone.filter((name) => !names.includes(name)),
  };
}

/** Joins lists of names into a sorted one without duplicates. */
export function uniteNames(...lists: readonly (readonly string[])[]): readonly string[] {
  return [...new Set(lists.flat())].sort();
}

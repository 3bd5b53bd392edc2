import { type Claim, compareClaims } from './claim.js';
import { covers, type Line, levelOf } from './line.js';
import type { FederationRecord } from './record.js';
import type { Position, RunId, Version } from './version.js';

/** The progress of a state that is copying another one and does not have all its data yet. */
export interface CatchUp {
  /** The position from which to request further changes. */
  readonly position: Position;
  /**
   * The newest run of the source. If the source begins another one, the comparison starts again.
   */
  readonly by: RunId;
  /** The newest version at the source of which this state may have parts. */
  readonly top: Version;
  /** The buckets that must still be compared, in order. */
  readonly todo: readonly number[];
  /** The first of these buckets has been compared up to this key. */
  readonly after: string | undefined;
}

/**
 * A planned change of the primary. It blocks global writes until it has succeeded or was cancelled.
 */
export interface Freeze {
  readonly token: string;
  readonly to: string;
}

/** The answer of a datacenter to the question which versions it has. */
export interface Heard {
  readonly datacenter: string;
  readonly seen: readonly Version[];
  /** Whether all its versions have been merged into this datacenter. */
  readonly isMerged: boolean;
}

export type ClosedReason = 'emptied' | 'restored' | 'behind' | 'promotion';

/**
 * Without which datacenters a new primary may open: `nobody` (it needs all), `silent` (those that
 * do not answer), or `unmerged` (also those that cannot send their data).
 */
export type Patience = 'nobody' | 'silent' | 'unmerged';

/**
 * The state of a primary before it accepts global writes. It asks all other datacenters for their
 * versions, and merges the data that it lacks.
 */
export interface Closed {
  readonly question: string;
  readonly reason: ClosedReason;
  /**
   * The history of this datacenter when it closed. It shows which other datacenters have versions
   * that this one lacks.
   */
  readonly line: Line;
  readonly heard: readonly Heard[];
  readonly without: Patience;
  /** Whether data was merged. The resulting state exists in no other datacenter. */
  readonly hasMerged: boolean;
  /** Whether all items have versions from this datacenter's own history. */
  readonly isSettled: boolean;
}

/** The removal of this datacenter from a federation, with the claim that contained it. */
export interface Removal extends Claim {
  /** The id of the federation. */
  readonly id: string;
}

/** The role of a datacenter in its federation, as part of its replicated state. Immutable. */
export interface RoleState {
  readonly record: FederationRecord | undefined;
  readonly line: Line;
  /** The progress of copying another datacenter; undefined: this state has all data. */
  readonly catchUp: CatchUp | undefined;
  /**
   * The newest deletion whose tombstone was removed. The changes since an older position are not
   * known any more.
   */
  readonly horizon: Version | undefined;
  readonly freeze: Freeze | undefined;
  readonly closed: Closed | undefined;
  /**
   * The version of all items that are older than the federation. Only for hosts with `namedMax` in
   * the reducer's context.
   */
  readonly origin?: Version | undefined;
  /**
   * The last removal of this datacenter. Claims from before it do not make the datacenter a member
   * again.
   */
  readonly removal?: Removal | undefined;
  /** Increases with each change that makes older commands invalid. */
  readonly revision: number;
}

/** The role of a datacenter that never belonged to a federation. */
export const emptyRoleState: RoleState = {
  record: undefined,
  line: [],
  catchUp: undefined,
  horizon: undefined,
  freeze: undefined,
  closed: undefined,
  origin: undefined,
  removal: undefined,
  revision: 0,
};

/** The role of a datacenter that begins without any history, in a federation or outside one. */
export function beginAnew(
  { removal, revision }: RoleState,
  record: FederationRecord | undefined,
): RoleState {
  return { ...emptyRoleState, record, removal, revision: revision + 1 };
}

/** Whether the sender of a record does not know yet that this datacenter was removed. */
export function isBeforeRemoval({ removal }: RoleState, heard: FederationRecord): boolean {
  return removal?.id === heard.id && compareClaims(heard, removal) < 0;
}

export function isPrimary(state: RoleState, datacenter: string): boolean {
  return state.record?.primary === datacenter;
}

/** Whether this datacenter accepts global writes. */
export function isOpen(state: RoleState, datacenter: string): boolean {
  return isPrimary(state, datacenter) && state.closed === undefined && state.freeze === undefined;
}

/** The newest versions that a state has ever contained. */
export function seenBy(state: RoleState): readonly Version[] {
  const last = state.line.at(-1);
  const seen: Version[] = last === undefined ? [] : [{ run: last.run, index: last.end }];
  if (state.catchUp !== undefined) seen.push(state.catchUp.top);
  // Merged data may be older than the datacenter's own last run, which no other datacenter knows.
  // So return that run, too.
  const own = state.closed?.hasMerged === true ? state.closed.line.at(-1) : undefined;
  if (own !== undefined) seen.push({ run: own.run, index: own.end });
  return seen;
}

/**
 * The progress of a datacenter that stops preparing to be the primary. After a merge its data comes
 * from several histories, which no single version describes. So only a comparison can complete it.
 */
export function abandonMerge({ closed, catchUp, line }: RoleState): CatchUp | undefined {
  if (closed?.hasMerged !== true) return catchUp;
  const top = levelOf(line) ?? { run: '', index: 0 };
  return { position: top, by: '', top, todo: [], after: undefined };
}

/**
 * Whether this datacenter has a certain write. Use this to tell clients that their own datacenter
 * shows their write.
 *
 * @remarks False while the datacenter is catching up, even if it already has the write.
 */
export function holdsVersion(state: RoleState, version: Version): boolean {
  return covers(state.line, version);
}

/** The next datacenter from which to merge data, before this one opens as primary. */
export function nextToMerge(closed: Closed): string | undefined {
  return closed.heard.find(
    ({ seen, isMerged }) => !isMerged && seen.some((version) => !covers(closed.line, version)),
  )?.datacenter;
}

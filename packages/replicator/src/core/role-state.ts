import { type Claim, compareClaims } from './claim.js';
import type { VoterState } from './election/voter-state.js';
import { covers, type RunHistory, syncedVersionOf } from './history.js';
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
  /**
   * An upper bound on the versions copied so far: this datacenter may already have some items of
   * the source up to this version.
   */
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

/** Another datacenter's answer to an `Ask`: the newest versions that it has. */
export interface Heard {
  readonly datacenter: string;
  readonly seen: readonly Version[];
  /** Whether all its versions have been merged into this datacenter. */
  readonly isMerged: boolean;
}

export type ClosedReason = 'emptied' | 'restored' | 'behind' | 'promotion' | 'election';

/**
 * Which datacenters a new primary may skip before it accepts writes. `nobody`: it waits for all.
 * `silent`: it may skip those that do not answer. `unmerged`: it may also skip those that answer
 * but cannot send their data.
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
   * This datacenter's history when it entered this state. Comparing it with the others' answers
   * shows which of them have versions that it lacks.
   */
  readonly line: RunHistory;
  readonly heard: readonly Heard[];
  readonly without: Patience;
  /**
   * Whether data from other datacenters was merged in. The resulting state then exists in no other
   * datacenter.
   */
  readonly hasMerged: boolean;
  /** Whether all items have versions from this datacenter's own history. */
  readonly isSettled: boolean;
}

/**
 * Records that this datacenter was removed from a federation, with the `Claim` that announced the
 * removal.
 */
export interface Removal extends Claim {
  /** The id of the federation. */
  readonly id: string;
}

/** The role of a datacenter in its federation, as part of its replicated state. Immutable. */
export interface RoleState {
  /** Undefined outside a federation. */
  readonly record: FederationRecord | undefined;
  /**
   * The writes that this datacenter has. While a copy is unfinished, it claims no write of the
   * source that it did not claim before.
   */
  readonly line: RunHistory;
  /** The progress of copying from another datacenter; undefined when no copy is unfinished. */
  readonly catchUp: CatchUp | undefined;
  /**
   * The version of the newest deletion whose tombstone was removed. The changes since an older
   * position can no longer be listed.
   */
  readonly horizon: Version | undefined;
  /** Invariant: set only on the primary, and never together with `closed`. */
  readonly freeze: Freeze | undefined;
  /** While it is set, this datacenter accepts no global write and begins no handover. */
  readonly closed: Closed | undefined;
  /**
   * The version assumed for all items written before the federation existed. Only used by hosts
   * that set `RoleContext.namedMax`.
   */
  readonly origin?: Version | undefined;
  /**
   * The last removal of this datacenter from a federation. It is remembered so that an older claim,
   * which still lists this datacenter, cannot make it a member again.
   */
  readonly removal?: Removal | undefined;
  /**
   * This datacenter's Raft log in the group that elects the primary. It is dropped whenever the
   * datacenter loses data, so that the datacenter returns as another voter.
   */
  readonly voter?: VoterState | undefined;
  /**
   * Increases with each change that makes older commands invalid. It never falls, even when the
   * datacenter leaves its federation or restores a backup.
   */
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

/**
 * Returns a role state with an empty history and this federation record, if any. It keeps the last
 * removal and raises the revision.
 */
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

/** The newest versions that a datacenter has ever held, even if it lacks some earlier writes. */
export function seenBy(state: RoleState): readonly Version[] {
  const last = state.line.at(-1);
  const seen: Version[] = last === undefined ? [] : [{ run: last.run, index: last.end }];
  if (state.catchUp !== undefined) seen.push(state.catchUp.top);
  // After a merge, also return the last run that this datacenter had before the merge. It may be
  // the only datacenter that knows that run, and the merged history need not end with it.
  const own = state.closed?.hasMerged === true ? state.closed.line.at(-1) : undefined;
  if (own !== undefined) seen.push({ run: own.run, index: own.end });
  return seen;
}

/**
 * Returns the catch-up state for a datacenter that gives up becoming the primary. If it has merged
 * data, that data comes from several histories and no single version describes it. The returned
 * state then forces a full comparison with the primary.
 */
export function abandonMerge({ closed, catchUp, line }: RoleState): CatchUp | undefined {
  if (closed?.hasMerged !== true) return catchUp;
  const top = syncedVersionOf(line) ?? { run: '', index: 0 };
  return { position: top, by: '', top, todo: [], after: undefined };
}

/**
 * Whether this datacenter has applied the global write that was given this version (a run and a log
 * index of the primary). Use it to tell clients that their write is readable in their own
 * datacenter.
 *
 * @remarks A write that is copied while the datacenter is catching up counts only once the catch-up
 * has ended.
 */
export function holdsVersion(state: RoleState, version: Version): boolean {
  return covers(state.line, version);
}

/** The next datacenter whose data must be merged before this one accepts writes as primary. */
export function nextToMerge(closed: Closed): string | undefined {
  return closed.heard.find(
    ({ seen, isMerged }) => !isMerged && seen.some((version) => !covers(closed.line, version)),
  )?.datacenter;
}

/**
 * How a future primary treats the data of a source with this history. An elected one keeps only the
 * data of the later claim, as Paxos does. That includes all durable writes of earlier claims. Their
 * other writes must not return, since a later durable write may have left no version that outranks
 * them: it deleted a prefix, or wrote the present value again.
 */
export function mergeModeOf(
  { closed, line }: RoleState,
  source: RunHistory,
): 'combine' | 'replace' | 'ignore' {
  const [own, theirs] = [line, source].map((runs) => runs.filter(({ end }) => end > 0).at(-1));
  if (closed?.reason !== 'election' || own === undefined || theirs === undefined) return 'combine';
  const order = compareClaims(theirs, own);
  if (order === 0) return 'combine';
  return order > 0 ? 'replace' : 'ignore';
}

import { createHash } from 'node:crypto';
import type { Patience } from '@konsul/replicator/core';
import {
  drawId,
  drawSecret,
  hasElections,
  homeOf,
  isOpen,
  isSameClaim,
  type ReplicatorStatus,
  type RoleAction,
  type RoleState,
} from '@konsul/replicator/internal';
import type { Rng } from '@konsul/runtime';
import { RequestError } from '../../../../request/request-error.js';
import { type State, treeOf } from '../../../../store/state.js';
import { electionReportOf, unheldReportOf } from '../election-report.js';
import { globalKindsOf } from '../kinds.js';
import {
  DATA_LOST,
  type FederationReport,
  type FederationRequest,
  LEADERLESS,
} from '../messages.js';
import { roleOf, setAsideTable, unreadTable } from '../table.js';
import { waitingError } from './awaited-members.js';
import { dialledText, rejoinAdvice, splitText } from './federation-rule.js';
import { isolationOf, nameConflictText } from './isolation.js';

/** The reporting datacenter, and whether it joins a federation only at an operator's request. */
export interface Reporter {
  readonly datacenter: string;
  readonly isJoinExplicit: boolean;
  /** The datacenter that `primary_datacenter` names. */
  readonly configured?: string | undefined;
  /** Why the datacenter is not yet in the federation that its configuration names. */
  readonly blocker: string | undefined;
  /** Whether a datacenter is silent because several clusters have one name. */
  readonly hasConflictWith?: ((datacenter: string) => boolean) | undefined;
  /** The datacenters that dial this one for network areas that it lacks. */
  readonly unlinkedDiallers?: readonly string[] | undefined;
}

/** The state of a datacenter in its federation. */
export function reportOf(
  { datacenter, isJoinExplicit, configured, blocker, hasConflictWith, unlinkedDiallers }: Reporter,
  state: State,
  status: ReplicatorStatus,
): FederationReport {
  const role = roleOf(state);
  const { record, closed } = role;
  const itemCount = ownItemCount(state);
  const ownCount = record === undefined ? itemCount : 0;
  const { listedBy, silent } = status;
  const [primary, members] = [record?.primary ?? '', record?.members ?? []];
  const refusing = silent.filter((name) => hasConflictWith?.(name));
  // It has bootstrapped a federation before it heard of its former one, and refuses global writes.
  const isSplit = record !== undefined && listedBy !== undefined;
  const lastError =
    (isSplit ? splitText(datacenter, listedBy) : undefined) ??
    nameConflictText(refusing) ??
    waitingError(role, datacenter, status) ??
    isolationOf({ datacenter, primary, members, silent }) ??
    status.lastError;
  // A primary lists a joining datacenter before that one knows it, and the join needs no operator.
  const isJoining = listedBy === configured && ownCount === 0;
  const hint = isJoining
    ? undefined
    : rejoinAdvice({ listedBy, ownItemCount: ownCount, isJoinExplicit });
  return {
    datacenter,
    primary,
    epoch: record?.epoch ?? 0,
    members,
    silent,
    state: isSplit ? 'closed' : conditionOf(role, datacenter, status),
    reason: isSplit ? DATA_LOST : reasonOf(role, datacenter, status),
    heard: closed?.heard.map((heard) => heard.datacenter) ?? [],
    lagSeconds: secondsOf(status.lagMs),
    proofAgeSeconds: secondsOf(status.proofAgeMs),
    lastError:
      (record === undefined ? (hint ?? blocker) : lastError) ?? dialledText(unlinkedDiallers ?? []),
    connectedCount: status.connectedCount,
    setAsideCount: treeOf(state, setAsideTable).size,
    ownItemCount: ownCount,
    cuts: record?.cuts ?? 0,
    mark: markOf(record?.secrets[0]),
    itemCount,
    followers: status.followers.map(({ datacenter: name, lagMs }) => ({
      datacenter: name,
      lagSeconds: lagMs / 1000,
    })),
    election: hasElections(record) ? electionReportOf(status.election) : undefined,
    offering: status.offering,
    unheld: status.unheld && unheldReportOf(status.unheld),
    home: record && homeOf(record),
    transfers: status.transfers,
  };
}

/**
 * Builds the report of a datacenter without a leader, from the last state that this server knows.
 * `ageMs` is the age of that state. The lag behind the primary is reported as unknown.
 */
export function leaderlessReport(
  reporter: Reporter,
  state: State,
  ageMs: number | undefined,
): FederationReport {
  const unknown = {
    connectedCount: 0,
    silent: [],
    lagMs: undefined,
    proofAgeMs: undefined,
    failureCount: 0,
    followers: [],
  };
  const status = { ...unknown, listedBy: undefined, lastError: undefined };
  const report = reportOf(reporter, state, status);
  const since = ageMs === undefined ? '' : `; known as of ${Math.round(ageMs / 1000)} s ago`;
  return { ...report, state: LEADERLESS, lastError: `No cluster leader${since}` };
}

const MARK_LENGTH = 8;

/**
 * A short text that distinguishes two federations. It is computed from the secret and not from the
 * id: after a federation was divided in two, both parts have the same id.
 */
function markOf(secret: string | undefined): string {
  if (secret === undefined) return '';
  return createHash('sha256').update(secret).digest('hex').slice(0, MARK_LENGTH);
}

/**
 * Returns the datacenter whose tokens are valid here: the federation's primary or, before joining,
 * the configured one. Returns undefined if there is neither, or if this datacenter has not joined
 * and has global items. It then does not join automatically, and uses its own tokens until an
 * operator decides what happens to those items.
 */
export function primaryOfTokens(state: State, configured: string | undefined): string | undefined {
  const { record } = roleOf(state);
  if (record !== undefined) return record.primary;
  return ownItemCount(state) > 0 ? undefined : configured?.toLowerCase();
}

/** The number of global items that would be set aside if this datacenter joined a federation. */
export function ownItemCount(state: State): number {
  return globalKindsOf(state).reduce((count, { table, prefix, commonKeys = [], isIncidental }) => {
    if (isIncidental === true) return count - treeOf(state, unreadTable).count(prefix);
    const rows = treeOf(state, table);
    const common = commonKeys.filter((key) => rows.get(key) !== undefined);
    return count + rows.count(prefix) - common.length;
  }, treeOf(state, unreadTable).size);
}

/** The primary confirms every second that a secondary is in sync. */
const LEVEL_LAG_MS_MAX = 10_000;

function lacksLease(role: RoleState, datacenter: string, { election }: ReplicatorStatus): boolean {
  return isOpen(role, datacenter) && election?.hasLease === false;
}

function reasonOf(role: RoleState, datacenter: string, status: ReplicatorStatus): string {
  return role.closed?.reason ?? (lacksLease(role, datacenter, status) ? 'no-majority' : '');
}

function conditionOf(role: RoleState, datacenter: string, status: ReplicatorStatus): string {
  const { lagMs } = status;
  if (role.record === undefined) return 'none';
  if (role.closed !== undefined || lacksLease(role, datacenter, status)) return 'closed';
  if (role.freeze !== undefined) return 'frozen';
  if (isOpen(role, datacenter)) return 'open';
  // An undefined `catchUp` alone does not prove that the datacenter is in sync (`level`): it is
  // also undefined right after joining, before anything was replicated. So also require a known
  // `lagMs`.
  if (role.catchUp !== undefined || lagMs === undefined) return 'catching-up';
  if (lagMs > LEVEL_LAG_MS_MAX) return 'behind';
  // Right after a change of the primary, the lag is still that behind the former one.
  const last = role.line.at(-1);
  return last !== undefined && isSameClaim(last, role.record) ? 'level' : 'catching-up';
}

function secondsOf(durationMs: number | undefined): number | undefined {
  return durationMs === undefined ? undefined : durationMs / 1000;
}

/** The action that creates a new federation. */
export function foundAction(rng: Rng): RoleAction {
  return { type: 'found', secret: drawSecret(rng) };
}

const PATIENCES: readonly string[] = ['nobody', 'silent', 'unmerged'] satisfies Patience[];

/**
 * Converts an operator's request into an action on the log. Joining is not among these actions: it
 * needs several log entries.
 */
export function actionOf(
  { action, datacenter, epoch, without }: FederationRequest,
  rng: Rng,
): RoleAction {
  switch (action) {
    case 'found':
      return foundAction(rng);
    case 'remove':
      return { type: 'remove', datacenter, epoch, secret: drawSecret(rng) };
    case 'switch':
      return { type: 'freeze', to: datacenter, token: drawId(rng), epoch };
    case 'promote':
      // Without elections there is no majority to go without.
      if (without === 'majority') return { type: 'promote', epoch, without: 'silent' };
      if (!PATIENCES.includes(without)) {
        const text = `without must be nobody, silent, unmerged or majority, got "${without}"`;
        throw new RequestError('INVALID', text);
      }
      return { type: 'promote', epoch, without: without as Patience };
    default:
      throw new RequestError('INVALID', `there is no action "${action}"`);
  }
}

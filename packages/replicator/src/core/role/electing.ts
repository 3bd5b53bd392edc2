import { bootstrapState } from '@konsul/raft/core';
import { compareClaims } from '../claim.js';
import { configurationOf, emptyVoterLog, voterId } from '../election/voter-state.js';
import { syncedVersionOf } from '../history.js';
import { type ElectionGroup, type FederationRecord, hasElections } from '../record.js';
import type { RoleChange } from '../role-change.js';
import type { ElectionAction, RoleAction, RoleRefusal } from '../role-command.js';
import { abandonMerge, isOpen, isPrimary, type RoleState } from '../role-state.js';
import { close, proceed } from './opening.js';

type Action<Type extends RoleAction['type']> = Extract<RoleAction, { readonly type: Type }>;

const ELECTION_ACTIONS: Readonly<Record<ElectionAction['type'], true>> = {
  'start-elections': true,
  'stop-elections': true,
  'join-group': true,
  'leave-group': true,
  'save-voter': true,
  lead: true,
  skip: true,
  'promote-without-majority': true,
};

/** Whether a release without elections would fail to read an action, or apply it differently. */
export function concernsElections(action: RoleAction): boolean {
  if (Object.hasOwn(ELECTION_ACTIONS, action.type)) return true;
  const carrier = action.type === 'hear' ? action.message : action;
  return 'record' in carrier && carrier.record?.group !== undefined;
}

export function applyElection(change: RoleChange, action: ElectionAction): RoleRefusal | undefined {
  const { record, voter } = change.state;
  if (record === undefined) return 'not-federated';
  switch (action.type) {
    case 'start-elections':
      return startElections(change, record);
    case 'stop-elections':
      return stopElections(change, record);
    case 'join-group': {
      if (!hasElections(record) || voter !== undefined) return 'outdated';
      const id = voterId(change.context.datacenter, change.command.random);
      change.update({ voter: { id, saveCount: 0, log: emptyVoterLog, claimTerm: 0 } });
      return undefined;
    }
    case 'leave-group':
      if (voter?.id !== action.id) return 'outdated';
      change.update({ voter: undefined });
      return undefined;
    case 'save-voter':
      if (voter?.id !== action.id || voter.saveCount !== action.saveCount) return 'outdated';
      change.update({ voter: { ...voter, saveCount: voter.saveCount + 1, log: action.log } });
      return undefined;
    case 'lead':
      return lead(change, record, action);
    case 'skip':
      return skip(change, action);
    case 'promote-without-majority':
      return promoteWithoutMajority(change, record, action);
  }
}

function nextGroup({ group }: FederationRecord, id: string): ElectionGroup {
  return { generation: (group?.generation ?? 0) + 1, id };
}

function startElections(change: RoleChange, record: FederationRecord): RoleRefusal | undefined {
  const { datacenter } = change.context;
  if (hasElections(record) || !isOpen(change.state, datacenter)) return 'outdated';
  const { random } = change.command;
  const id = voterId(datacenter, random);
  const first = bootstrapState({ voters: [{ id, address: id }], votersOutgoing: [], learners: [] });
  const log = { ...first, snapshot: undefined };
  change.update({
    record: { ...record, group: nextGroup(record, random) },
    voter: { id, saveCount: 0, log, claimTerm: first.hardState.term },
  });
  return undefined;
}

/** The primary must be the only voter, because other voters could elect a second primary. */
function stopElections(change: RoleChange, record: FederationRecord): RoleRefusal | undefined {
  const { voter } = change.state;
  const { voters } = configurationOf(voter);
  const isAlone = voters.length === 1 && voters[0]?.id === voter?.id;
  if (!isAlone || !isOpen(change.state, change.context.datacenter)) return 'outdated';
  change.update({ record: { ...record, group: nextGroup(record, '') }, voter: undefined });
  return undefined;
}

/**
 * Whether the leader of a term may go on with the claim that it has. That holds if it was the
 * primary in the term before, because no other datacenter can have been elected in between.
 */
export function keepsClaim(state: RoleState, datacenter: string, term: number): boolean {
  const { voter, closed } = state;
  if (voter === undefined || !isPrimary(state, datacenter)) return false;
  if (closed === undefined) return term <= voter.claimTerm + 1;
  return closed.reason === 'election' && term === voter.claimTerm;
}

/**
 * Raises the epoch, and closes until a majority of the voters has accepted the new claim and this
 * datacenter holds their data. A voter that has accepted a claim copies nothing from earlier
 * primaries. So each durable write was in that majority before it answered, as in Paxos.
 */
function lead(
  change: RoleChange,
  record: FederationRecord,
  { term, rival }: Action<'lead'>,
): RoleRefusal | undefined {
  const { datacenter } = change.context;
  const { voter } = change.state;
  if (voter?.log.hardState.term !== term) return 'outdated';
  const isOutbid = rival !== undefined && compareClaims(rival, record) > 0;
  const isKept = !isOutbid && keepsClaim(change.state, datacenter, term);
  change.update({ voter: { ...voter, claimTerm: term } });
  if (isKept) return undefined;
  const highest = isOutbid ? rival : record;
  change.update({
    record: { ...highest, group: record.group, primary: datacenter, epoch: highest.epoch + 1 },
    catchUp: abandonMerge(change.state),
  });
  close(change, 'election');
  return undefined;
}

function skip(change: RoleChange, { datacenter }: Action<'skip'>): RoleRefusal | undefined {
  const { closed, revision } = change.state;
  if (closed?.reason !== 'election') return 'outdated';
  const heard = closed.heard.filter((one) => one.datacenter !== datacenter || one.isMerged);
  change.update({ closed: { ...closed, heard }, revision: revision + 1 });
  proceed(change);
  return undefined;
}

/** Raises `cuts`, so that the claim exceeds all that the lost majority may have elected. */
function promoteWithoutMajority(
  change: RoleChange,
  record: FederationRecord,
  { epoch }: Action<'promote-without-majority'>,
): RoleRefusal | undefined {
  if (epoch !== record.epoch) return 'other-claim';
  if (syncedVersionOf(change.state.line) === undefined) return 'never-level';
  const claim = { cuts: record.cuts + 1, epoch: epoch + 1, primary: change.context.datacenter };
  change.update({
    record: { ...record, ...claim, group: nextGroup(record, '') },
    catchUp: abandonMerge(change.state),
    voter: undefined,
  });
  close(change, 'promotion');
  return undefined;
}

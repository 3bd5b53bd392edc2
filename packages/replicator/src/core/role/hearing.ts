import { claimOf, compareClaims, isSameClaim } from '../claim.js';
import { isVoterAnswer } from '../election/voter-state.js';
import type { Run } from '../history.js';
import type { Ask, Beat, Pull, Stranger } from '../messages.js';
import {
  compareGroups,
  enlist,
  type FederationRecord,
  hasElections,
  isRemovalMissed,
  isUnelected,
  withMissedRemoval,
} from '../record.js';
import type { RoleChange } from '../role-change.js';
import type { RoleRefusal } from '../role-command.js';
import {
  abandonMerge,
  beginAnew,
  isBeforeRemoval,
  isPrimary,
  type RoleState,
  seenBy,
} from '../role-state.js';
import type { Version } from '../version.js';
import { close, lacks, noteAnswer, openRun, proceed } from './opening.js';

/**
 * Builds the heartbeat that describes this datacenter. Returns undefined if it belongs to no
 * federation.
 */
export function beatOf(state: RoleState, question?: string): Beat | undefined {
  const { record, line, voter } = state;
  if (record === undefined) return undefined;
  const beat: Beat = { type: 'beat', record, last: line.at(-1), seen: seenBy(state), question };
  return voter === undefined
    ? beat
    : { ...beat, voter: { id: voter.id, term: voter.log.hardState.term } };
}

export function hear(
  change: RoleChange,
  from: string,
  message: Beat | Ask | Stranger | Pull,
): RoleRefusal | undefined {
  switch (message.type) {
    case 'beat':
      hearBeat(change, from, message);
      return undefined;
    case 'ask':
      hearAsk(change, from, message);
      return undefined;
    case 'stranger':
      hearStranger(change, from, message);
      return undefined;
    case 'pull':
      return hearPull(change, message);
  }
}

function hearBeat(change: RoleChange, from: string, beat: Beat): void {
  if (!adoptClaim(change, beat.record, beat)) return;
  const { record, closed } = change.state;
  if (record === undefined || !isSameClaim(beat.record, record)) return;
  // If this datacenter is the primary, add the sender to the members: it may have joined through a
  // former primary that told no other member.
  if (isPrimary(change.state, change.context.datacenter)) list(change, [from]);
  closeIfBehind(change, beat.last, beat.seen);
  if (closed === undefined || beat.question !== closed.question) return;
  if (hasElections(record) && !isVoterAnswer(change.state.voter, from, beat)) return;
  noteAnswer(change, closed, { datacenter: from, seen: beat.seen });
  list(change, beat.record.members);
  proceed(change);
}

/**
 * Answers an `Ask` with the versions that this datacenter has. It also raises the revision, which
 * invalidates pulled changes that are not applied yet. Applying them after the answer could add
 * versions that the asking datacenter would never learn of.
 */
function hearAsk(change: RoleChange, from: string, ask: Ask): void {
  adoptClaim(change, ask.record, undefined);
  const { record, revision } = change.state;
  if (record?.id !== ask.record.id) {
    change.reply = { type: 'stranger', question: ask.question };
    return;
  }
  if (isPrimary(change.state, change.context.datacenter) && isSameClaim(record, ask.record)) {
    list(change, [from]);
  }
  change.update({ revision: revision + 1 });
  change.reply = beatOf(change.state, ask.question);
}

function hearStranger(change: RoleChange, from: string, { question }: Stranger): void {
  const { closed, record } = change.state;
  if (closed === undefined || closed.question !== question || hasElections(record)) return;
  noteAnswer(change, closed, { datacenter: from, seen: [] });
  proceed(change);
}

function hearPull(change: RoleChange, pull: Pull): RoleRefusal | undefined {
  const { record } = change.state;
  if (record === undefined || record.id !== pull.federation) {
    return 'not-federated';
  }
  if (!isSameClaim(record, pull.claim)) {
    change.reply = beatOf(change.state);
    return undefined;
  }
  if (!pull.isRecovery) closeIfBehind(change, pull.last, pull.seen);
  return undefined;
}

/**
 * Adopts another datacenter's claim about the primary if it is of the same federation and higher
 * than ours, whichever datacenter sends it. A claim that shows that this datacenter was removed
 * makes it leave the federation.
 *
 * @returns false if the claim is of another federation, must be ignored for now, or has made this
 * datacenter leave.
 */
function adoptClaim(change: RoleChange, heard: FederationRecord, beat: Beat | undefined): boolean {
  const { datacenter } = change.context;
  if (change.state.record === undefined && !returnHome(change, heard)) return false;
  const { record, removal, revision } = change.state;
  if (record === undefined || record.id !== heard.id) return false;
  const isOverruled = isRemovalMissed(heard, record);
  const order = isOverruled ? 1 : compareClaims(heard, record);
  if (order === 0) adoptGroup(change, heard);
  if (order <= 0) return true;
  const carriesSecrets = heard.secrets.length > 0;
  // The elected primary outbids an unelected claim, and takes over its secrets. It cannot do so if
  // the claim has removed this datacenter.
  if (isUnelected(heard, record) && (carriesSecrets || !isOverruled)) return false;
  if (isOverruled && carriesSecrets && isBypassed(heard, record)) {
    if (isPrimary(change.state, datacenter)) outbid(change, heard, record);
    return false;
  }
  // After a removal, a claim may arrive without the new secret. If it still lists this datacenter
  // as a member, ignore it for now: the next call to this datacenter brings the secret, within one
  // heartbeat.
  if (!carriesSecrets && heard.members.includes(datacenter)) return false;
  // The sender does not know a datacenter that has joined the promoted primary. That primary takes
  // the removal over, and then brings the secret.
  const isTakenOver =
    isOverruled && isBypassed(heard, record) && heard.members.includes(record.primary);
  if (isTakenOver && !heard.gone.includes(datacenter)) return false;
  // Check whether this datacenter has already left because of the removal in this claim. Each
  // removal raises `cuts`, so a claim whose `cuts` is not above that of our last removal contains
  // no new one. In that case we left, and then rejoined through a primary that informed no other
  // member.
  const isObeyed = removal?.id === heard.id && heard.cuts <= removal.cuts;
  // Leave the federation if the claim comes without secrets, or lists this datacenter as newly
  // removed. Perhaps the sender just does not know that this datacenter has joined; in that case
  // this datacenter can join again.
  if (!carriesSecrets || (heard.gone.includes(datacenter) && !isObeyed)) {
    // This datacenter was removed. It keeps its items as ordinary keys.
    const { id } = heard;
    change.state = {
      ...beginAnew(change.state, undefined),
      removal: { id, ...claimOf(heard) },
    };
    return false;
  }
  adoptGroup(change, heard);
  if (isOverruled) change.update({ voter: undefined });
  const group = isOverruled ? heard.group : change.state.record?.group;
  const catchUp = abandonMerge(change.state);
  change.update({
    record: group === undefined ? heard : { ...heard, group },
    catchUp,
    freeze: undefined,
    closed: undefined,
    revision: revision + 1,
  });
  if (heard.primary !== datacenter) return true;
  // The claim makes this datacenter the primary. Either this is a planned handover, or this
  // datacenter was already the primary and was reset to a state from before that. Accept writes at
  // once only if this datacenter has all of the sender's data.
  const isWhole = beat?.last !== undefined && catchUp === undefined && !lacks(change, beat.seen);
  if (isWhole && !hasElections(change.state.record)) openRun(change);
  else close(change, 'behind');
  return true;
}

/**
 * Whether a claim is from the elections that a promotion without a majority has ended. Its primary
 * may never have a majority again, so the promoted one stays, unless the claim has removed it.
 */
function isBypassed(heard: FederationRecord, own: FederationRecord): boolean {
  return compareGroups(heard, own) < 0 && !heard.gone.includes(own.primary);
}

/** Takes over a missed removal under a claim that exceeds both, which every release then follows. */
function outbid(change: RoleChange, heard: FederationRecord, own: FederationRecord): void {
  const merged = withMissedRemoval(heard, own);
  const { group, primary } = own;
  change.update({ record: { ...merged, group, primary, epoch: merged.epoch + 1 } });
  if (change.state.closed === undefined) openRun(change);
}

/** Takes over the news that elections were turned on or off. */
function adoptGroup(change: RoleChange, heard: FederationRecord): void {
  const { record, closed, revision } = change.state;
  if (record === undefined || compareGroups(heard, record) <= 0) return;
  change.update({ record: { ...record, group: heard.group }, voter: undefined });
  if (!hasElections(heard) || closed?.reason !== 'promotion') return;
  if (isPrimary(change.state, change.context.datacenter)) return;
  // An operator began to promote this datacenter before it had heard of the elections.
  change.update({ closed: undefined, catchUp: abandonMerge(change.state), revision: revision + 1 });
}

/**
 * Lets a member that lost its data rejoin its federation automatically, unless it has stored new
 * items since.
 * @returns whether it has rejoined.
 */
function returnHome(change: RoleChange, heard: FederationRecord): boolean {
  const { datacenter } = change.context;
  if (heard.secrets.length === 0) return false;
  if (!heard.members.includes(datacenter) || heard.gone.includes(datacenter)) return false;
  if (isBeforeRemoval(change.state, heard)) return false;
  for (const { isDeleted } of change.heads()) if (!isDeleted) return false;
  change.state = beginAnew(change.state, heard);
  if (heard.primary === datacenter) close(change, 'emptied');
  return true;
}

/**
 * Stops a primary from accepting writes if it was reset to an older state: a member has versions of
 * the present run that the primary lacks.
 */
function closeIfBehind(change: RoleChange, last: Run | undefined, seen: readonly Version[]): void {
  const { record, closed } = change.state;
  if (record === undefined || closed !== undefined || last === undefined) return;
  if (!isPrimary(change.state, change.context.datacenter) || !isSameClaim(last, record)) return;
  if (lacks(change, seen)) close(change, 'behind');
}

function list(change: RoleChange, names: readonly string[]): void {
  const { record } = change.state;
  const enlisted = record && enlist(record, names);
  if (enlisted !== record) change.update({ record: enlisted });
}

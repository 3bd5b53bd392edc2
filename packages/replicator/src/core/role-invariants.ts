import { invariant } from '@konsul/runtime/core/internal';
import { compareClaims, isSameClaim } from './claim.js';
import type { VoterState } from './election/voter-state.js';
import { covers, type RunHistory, syncedVersionOf } from './history.js';
import { hasElections, SECRETS_MAX } from './record.js';
import { isPrimary, type RoleState } from './role-state.js';

/**
 * Checks a role, and the way to it from an earlier one of the same datacenter. Any number of commands
 * may lie between the two, but no restore of a backup.
 *
 * @throws InvariantError
 */
export function assertRole(before: RoleState, after: RoleState, datacenter: string): void {
  assertState(after, datacenter);
  if (after.line !== before.line) assertHistory(after.line);
  invariant(after.revision >= before.revision, 'the revision has fallen');
  if (after.voter !== undefined && after.voter.id === before.voter?.id) {
    assertVotes(before.voter, after.voter);
  }
  if (before.record === undefined || after.record === undefined) return;
  // Only a missed removal, which brings another secret, overrules a higher claim.
  if (after.record.secrets[0] !== before.record.secrets[0]) return;
  invariant(compareClaims(after.record, before.record) >= 0, 'the claim has fallen');
  const held = syncedVersionOf(before.line);
  const isSameReign = isSameClaim(after.record, before.record) && before.closed === undefined;
  if (held === undefined || !isSameReign || !isPrimary(before, datacenter)) return;
  invariant(covers(after.line, held), 'a primary has lost writes under its own claim');
}

function assertState(state: RoleState, datacenter: string): void {
  const { record, line, closed, freeze, catchUp, voter } = state;
  if (record === undefined) {
    const isBare = line.length === 0 && (closed ?? freeze ?? catchUp ?? voter) === undefined;
    invariant(isBare, 'a datacenter outside a federation has a part in one');
    return;
  }
  invariant(record.secrets.length <= SECRETS_MAX, 'the record has too many secrets');
  invariant(voter === undefined || hasElections(record), 'a datacenter votes without elections');
  const isServing = isPrimary(state, datacenter) && closed === undefined;
  invariant(freeze === undefined || isServing, 'only an open primary can hand its role over');
  if (!isServing) return;
  const last = line.at(-1);
  invariant(catchUp === undefined, 'a primary is open with an unfinished copy');
  invariant(
    last !== undefined && last.end > 0 && isSameClaim(last, record),
    'a primary is open without a run of its claim',
  );
}

function assertHistory(line: RunHistory): void {
  invariant(
    line.every(({ start, end }) => end === 0 || end >= start),
    'a run ends before its start',
  );
  invariant(new Set(line.map(({ run }) => run)).size === line.length, 'a run is listed twice');
}

function assertVotes(before: VoterState, after: VoterState): void {
  const [was, is] = [before.log.hardState, after.log.hardState];
  invariant(is.term >= was.term, 'the term of a voter has fallen');
  const isSameVote = was.votedFor === undefined || is.votedFor === was.votedFor;
  invariant(is.term > was.term || isSameVote, 'a voter has voted twice in one term');
  invariant(after.claimTerm <= is.term, 'a voter has a claim from a term that it has not seen');
}

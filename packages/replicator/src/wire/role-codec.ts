import {
  type Closed,
  type ClosedReason,
  claimOf,
  type Removal,
  type RoleState,
} from '../core/index.js';
import { patiences } from './command-codec.js';
import { readVoter, writeVoter } from './election-codec.js';
import { konsul } from './gen/replication.js';
import { checkSize, DATACENTER_COUNT_MAX, readList, readText } from './limits.js';
import { type Codec, codecOf, reject } from './malformed.js';
import {
  type Part,
  type Raw,
  readCatchUp,
  readClaim,
  readHistory,
  readName,
  readOptionalVersion,
  readRecord,
  readSeen,
  writeCatchUp,
  writeRecord,
  writeRun,
  writeVersion,
} from './parts.js';

const reasons: readonly ClosedReason[] = ['emptied', 'restored', 'behind', 'promotion', 'election'];

/** Encodes the role of a datacenter for snapshots of its state. */
export const roleCodec: Codec<RoleState> = codecOf({
  encode({ record, line, catchUp, horizon, freeze, closed, origin, removal, revision, voter }) {
    return konsul.federation.RoleState.encode({
      record: record === undefined ? null : writeRecord(record),
      line: line.map(writeRun),
      catchUp: catchUp === undefined ? null : writeCatchUp(catchUp),
      horizon: horizon === undefined ? null : writeVersion(horizon),
      freeze: freeze === undefined ? null : freeze,
      closed: closed === undefined ? null : writeClosed(closed),
      revision,
      origin: origin === undefined ? null : writeVersion(origin),
      removal: removal === undefined ? null : writeRemoval(removal),
      voter: voter === undefined ? null : writeVoter(voter),
    }).finish();
  },
  decode(bytes): RoleState {
    checkSize(bytes);
    const raw = konsul.federation.RoleState.decode(bytes);
    const { record, freeze, closed } = raw;
    return {
      record: record == null ? undefined : readRecord(record),
      line: readHistory(raw.line),
      catchUp: readCatchUp(raw.catchUp),
      horizon: readOptionalVersion(raw.horizon),
      freeze:
        freeze == null ? undefined : { to: readName(freeze.to), token: readName(freeze.token) },
      closed: closed == null ? undefined : readClosed(closed),
      origin: readOptionalVersion(raw.origin),
      removal: readRemoval(raw.removal),
      revision: raw.revision,
      ...(raw.voter == null ? {} : { voter: readVoter(raw.voter) }),
    };
  },
});

function writeRemoval({ id, ...claim }: Removal): Raw<'Removal'> {
  return { federation: id, claim: claimOf(claim) };
}

function readRemoval(raw: Part<'Removal'>): Removal | undefined {
  return raw == null ? undefined : { ...readClaim(raw.claim), id: readName(raw.federation) };
}

function writeClosed(closed: Closed): Raw<'Closed'> {
  return {
    question: closed.question,
    reason: reasons.indexOf(closed.reason),
    line: closed.line.map(writeRun),
    heard: closed.heard.map(({ datacenter, seen, isMerged }) => ({
      datacenter,
      seen: seen.map(writeVersion),
      isMerged,
    })),
    without: patiences.indexOf(closed.without),
    hasMerged: closed.hasMerged,
    isSettled: closed.isSettled || null,
  };
}

function readClosed(raw: Raw<'Closed'>): Closed {
  return {
    question: readText(raw.question),
    reason: reasons[raw.reason ?? 0] ?? reject('an unknown reason'),
    line: readHistory(raw.line),
    heard: readList(raw.heard, DATACENTER_COUNT_MAX, ({ datacenter, seen, isMerged }) => ({
      datacenter: readName(datacenter),
      seen: readSeen(seen),
      isMerged: isMerged ?? false,
    })),
    without: patiences[raw.without ?? 0] ?? reject('an unknown patience'),
    hasMerged: raw.hasMerged ?? false,
    isSettled: raw.isSettled ?? false,
  };
}

import type {
  Expectation,
  Patience,
  RoleAction,
  RoleCommand,
  TakeOver,
  WriteOperation,
} from '../core/index.js';
import { readElectionAction, writeElectionAction } from './election-codec.js';
import { konsul } from './gen/replication.js';
import { checkSize, DATACENTER_COUNT_MAX, readList, readText } from './limits.js';
import { type Codec, codecOf, reject } from './malformed.js';
import { readMessage, readProof, writeMessage } from './message-codec.js';
import {
  type Part,
  type Raw,
  readCatchUp,
  readClaim,
  readHistory,
  readHome,
  readItems,
  readKey,
  readName,
  readNames,
  readRecord,
  readVersion,
  writeCatchUp,
  writeHome,
  writeItems,
  writeRecord,
  writeRun,
  writeVersion,
} from './parts.js';

const operationTypes: readonly WriteOperation['type'][] = [
  'set',
  'delete',
  'delete-prefix',
  'check',
];
export const patiences: readonly Patience[] = ['nobody', 'silent', 'unmerged'];

/** Encodes the commands in a datacenter's log. */
export const commandCodec: Codec<RoleCommand> = codecOf({
  encode: ({ random, pool, action, home }) =>
    konsul.federation.RoleCommand.encode({
      random,
      pool: [...pool],
      home: writeHome(home),
      ...writeAction(action),
    }).finish(),
  decode(bytes): RoleCommand {
    checkSize(bytes);
    const raw = konsul.federation.RoleCommand.decode(bytes);
    return {
      random: readText(raw.random),
      pool: readList(raw.pool, DATACENTER_COUNT_MAX, readName),
      action: readAction(raw),
      ...readHome(raw.home),
    };
  },
});

function writeAction(action: RoleAction): Raw<'RoleCommand'> {
  switch (action.type) {
    case 'found':
      return { found: { secret: action.secret } };
    case 'admit':
      return { admit: { datacenter: action.datacenter } };
    case 'join':
      return { join: { record: writeRecord(action.record) } };
    case 'remove':
      return {
        remove: { datacenter: action.datacenter, epoch: action.epoch, secret: action.secret },
      };
    case 'hear':
      return { hear: { from: action.from, message: writeMessage(action.message) } };
    case 'promote':
      return { promote: { epoch: action.epoch, without: patiences.indexOf(action.without) } };
    case 'freeze':
      return { freeze: { to: action.to, token: action.token, epoch: action.epoch } };
    case 'thaw':
      return { thaw: action.token };
    case 'hand-over': {
      const { claim, token, level } = action.proof;
      return {
        handOver: { from: action.from, proof: { claim, token, level: writeVersion(level) } },
      };
    }
    case 'write':
      return {
        write: {
          claim: action.claim ?? null,
          id: action.id ?? null,
          operations: action.operations.map(writeOperation),
        },
      };
    case 'apply':
      return { apply: writeTakeOver(action) };
    case 'merge':
      return { merge: { ...writeTakeOver(action), from: action.from } };
    case 'cold-start':
      return { coldStart: {} };
    case 'restore': {
      const { record, revision } = action;
      return { restore: { record: record === undefined ? null : writeRecord(record), revision } };
    }
    case 'reap':
      return { reap: { keys: [...action.keys] } };
    case 'settle': {
      const { revision, keys, isLast } = action;
      return { settle: { revision, keys: [...keys], isLast } };
    }
    default:
      return writeElectionAction(action);
  }
}

/**
 * Decodes the action of a command. The actions of operators are read here, all others by
 * `readUpkeep` and `readExchange`.
 */
function readAction(raw: Raw<'RoleCommand'>): RoleAction {
  const { found, admit, join, remove, promote, freeze, thaw } = raw;
  if (found != null) return { type: 'found', secret: readName(found.secret) };
  if (admit != null) return { type: 'admit', datacenter: readName(admit.datacenter) };
  if (join != null) return { type: 'join', record: readRecord(join.record) };
  if (remove != null) {
    const { datacenter, epoch, secret } = remove;
    return {
      type: 'remove',
      datacenter: readName(datacenter),
      epoch: epoch ?? 0,
      secret: readName(secret),
    };
  }
  if (promote != null) {
    const without = patiences[promote.without ?? 0] ?? reject('an unknown patience');
    return { type: 'promote', epoch: promote.epoch ?? 0, without };
  }
  if (freeze != null) {
    const { to, token, epoch } = freeze;
    return { type: 'freeze', to: readName(to), token: readName(token), epoch: epoch ?? 0 };
  }
  if (thaw != null) return { type: 'thaw', token: readText(thaw) };
  return readUpkeep(raw);
}

/** Decodes the maintenance actions that a leader proposes without an operator's request. */
function readUpkeep(raw: Raw<'RoleCommand'>): RoleAction {
  const { coldStart, restore, reap, settle } = raw;
  if (coldStart != null) return { type: 'cold-start' };
  if (restore != null) {
    const record = restore.record == null ? undefined : readRecord(restore.record);
    return { type: 'restore', record, revision: restore.revision ?? 0 };
  }
  if (reap != null) {
    return { type: 'reap', keys: readList(reap.keys, Number.POSITIVE_INFINITY, readKey) };
  }
  if (settle != null) {
    const { revision, keys, isLast } = settle;
    return {
      type: 'settle',
      revision: revision ?? 0,
      keys: readList(keys, Number.POSITIVE_INFINITY, readKey),
      isLast: isLast ?? false,
    };
  }
  return readElectionAction(raw) ?? readExchange(raw);
}

function readExchange({ hear, handOver, write, apply, merge }: Raw<'RoleCommand'>): RoleAction {
  if (hear != null) {
    const message = readMessage(hear.message);
    const isHeard =
      message.type === 'beat' ||
      message.type === 'ask' ||
      message.type === 'stranger' ||
      message.type === 'pull';
    if (!isHeard) return reject(`a log entry about a message of type ${message.type}`);
    return { type: 'hear', from: readName(hear.from), message };
  }
  if (handOver != null) {
    return { type: 'hand-over', from: readName(handOver.from), proof: readProof(handOver.proof) };
  }
  if (write != null) {
    return {
      type: 'write',
      claim: write.claim == null ? undefined : readClaim(write.claim),
      id: write.id ?? undefined,
      operations: readList(write.operations, Number.POSITIVE_INFINITY, readOperation),
    };
  }
  if (apply != null) return { type: 'apply', ...readTakeOver(apply) };
  if (merge != null) return { type: 'merge', from: readName(merge.from), ...readTakeOver(merge) };
  return reject('a log entry of no known type');
}

function writeOperation(operation: WriteOperation): Raw<'WriteOperation'> {
  const type = operationTypes.indexOf(operation.type);
  if (operation.type === 'delete-prefix') return { type, key: operation.prefix };
  const { expected } = operation;
  const isExpectedAbsent = expected === 'absent';
  return {
    type,
    key: operation.key,
    expected: expected === undefined || isExpectedAbsent ? null : writeVersion(expected as never),
    isExpectedAbsent,
    ...(operation.type === 'set' ? { kind: operation.kind, value: operation.value } : {}),
  };
}

function readOperation(raw: Raw<'WriteOperation'>): WriteOperation {
  const type = operationTypes[raw.type ?? 0];
  const key = readKey(raw.key);
  const version = raw.expected == null ? undefined : readVersion(raw.expected);
  const expected: Expectation | undefined = raw.isExpectedAbsent === true ? 'absent' : version;
  if (type === 'delete-prefix') return { type, prefix: key };
  if (type === 'delete') return { type, key, expected: version };
  if (type === 'check') return { type, key, expected: expected ?? reject('a check of nothing') };
  if (type === undefined) return reject('an unknown operation');
  return { type, key, kind: raw.kind ?? 0, value: new Uint8Array(raw.value ?? []), expected };
}

function writeTakeOver(takeOver: TakeOver): Raw<'TakeOver'> {
  const { revision, claim, line, members, gone, items, absent, isCompared, rest } = takeOver;
  return {
    revision,
    claim,
    line: line.map(writeRun),
    members: [...members],
    gone: [...gone],
    entries: writeItems(items, line),
    absent: [...absent],
    isCompared,
    rest: rest === undefined ? null : writeCatchUp(rest),
  };
}

function readTakeOver(raw: NonNullable<Part<'TakeOver'>>): TakeOver {
  const history = readHistory(raw.line);
  return {
    revision: raw.revision ?? 0,
    claim: readClaim(raw.claim),
    line: history,
    members: readNames(raw.members),
    gone: readNames(raw.gone),
    items: readItems(raw.entries, history),
    absent: readList(raw.absent, Number.POSITIVE_INFINITY, readKey),
    isCompared: raw.isCompared ?? false,
    rest: readCatchUp(raw.rest),
  };
}

import {
  concernsElections,
  itemKinds,
  type RoleAction,
  type RoleCommand,
  type WriteOperation,
} from '@konsul/replicator/core/internal';
import { commandCodec } from '@konsul/replicator/wire';
import { type Codec, codecOf, isMalformed } from '../../../store/codec.js';
import { type Command, defineCommand } from '../../../store/command.js';
import { type Growth, largestGrowth } from '../../../store/growth.js';
import { count, flag, maybe, messageCodec, nested, text, texts } from '../../../store/message.js';
import { ownBytesCodec } from '../../../store/own-bytes-codec.js';
import type { GlobalKind } from '../../global-kind.js';
import { type FederationResult, reduceFederation } from './reduce.js';
import { kindOf, REQUEST_FORMAT } from './replace-items.js';
import { executionMark, setMark } from './requests/execution-mark.js';
import { forgetWrite } from './requests/stored-results.js';
import { setAsidePrefix, setAsideTable, setAsideUpTo } from './table.js';

/** The first log format with commands for federations. */
const FORMAT = 2;

/**
 * The first log format that records when items were set aside. An item is set aside when
 * replication removes it but keeps a copy for operators to review.
 */
const TIMES_FORMAT = 3;

/** A command that changes the role of a datacenter in its federation, and its global data. */
export interface FederationInput {
  /** The datacenter whose log contains this command. */
  readonly datacenter: string;
  readonly command: RoleCommand;
  /**
   * The ids of forwarded writes that may be forgotten. Such ids are stored to detect retries, and
   * these writes are too old to be retried.
   */
  readonly forgottenWrites?: readonly string[];
  /**
   * The keys of items that this datacenter has so far stored as raw bytes, and that this log entry
   * decodes.
   */
  readonly readKeys?: readonly string[];
  /** Whether the federation that the command creates has a primary that executes requests. */
  readonly isMarked?: boolean | undefined;
}

/**
 * The log format that an entry needs. An entry with newer kinds of items is refused until every
 * server can read their format.
 */
function formatOf(
  kinds: readonly GlobalKind[],
  { command, readKeys = [], isMarked }: FederationInput,
): number {
  if (isMarked === true) return executionMark.format;
  const { action } = command;
  if (concernsElections(action)) return REQUEST_FORMAT;
  const operations = action.type === 'write' ? action.operations : [];
  const written = operations.map((one) => (one.type === 'set' ? one.key : ''));
  const formats = [...readKeys, ...written].map((key) => kindOf(kinds, key)?.format ?? 0);
  return Math.max(FORMAT, ...formats);
}

/**
 * The growth of an operation that another datacenter has planned. Revocations arrive as replacements
 * of a token, policy or list of intentions, and the history adds an incidental item to every write.
 */
function operationGrowth(kinds: readonly GlobalKind[], operation: WriteOperation): Growth {
  if (operation.type !== 'set' || kindOf(kinds, operation.key)?.isIncidental) return 'none';
  const { kind, expected = 'absent' } = operation;
  return kind === itemKinds.kv || expected === 'absent' ? 'data' : 'reserve';
}

/** Replication may use the reserve. Changes of the role take no memory, and a failover needs them. */
function actionGrowth(kinds: readonly GlobalKind[], action: RoleAction): Growth {
  if (action.type === 'write') {
    return largestGrowth(action.operations.map((one) => operationGrowth(kinds, one)));
  }
  if (action.type !== 'apply' && action.type !== 'merge') return 'none';
  return action.items.some(({ value }) => value !== undefined) ? 'reserve' : 'none';
}

const body = messageCodec({
  datacenter: text(1),
  command: nested(2, ownBytesCodec),
  forgottenWrites: texts(4),
  readKeys: texts(5),
  isMarked: maybe(flag(6)),
});

const inputCodec: Codec<FederationInput> = codecOf({
  encode: ({ datacenter, command, forgottenWrites = [], readKeys = [], isMarked }) =>
    body.encode({
      datacenter,
      command: commandCodec.encode(command),
      forgottenWrites,
      readKeys,
      isMarked,
    }),
  decode(bytes): FederationInput {
    const input = body.decode(bytes);
    if (isMalformed(input)) throw new RangeError(input.reason);
    const command = commandCodec.decode(input.command);
    if (isMalformed(command)) throw new RangeError(command.reason);
    return { ...input, command };
  },
});

/**
 * Changes the federation of a datacenter. All its changes go through this command, including those
 * by replication.
 */
export function federationCommand(
  kinds: readonly GlobalKind[],
): Command<'federation', FederationInput, FederationResult> {
  return defineCommand({
    type: 'federation',
    number: 17,
    growth: ({ command }) => actionGrowth(kinds, command.action),
    format: (input) => formatOf(kinds, input),
    body: inputCodec,
    reduce(transaction, input) {
      for (const id of input.forgottenWrites ?? []) forgetWrite(transaction, id);
      const change = { ...input, format: formatOf(kinds, input) };
      const result = reduceFederation(transaction, kinds, change);
      if (input.isMarked === true && result.refusal === undefined) {
        executionMark.put(transaction, setMark.key, setMark.value);
      }
      return result;
    },
  });
}

/** The request to forget set-aside items. */
export interface ForgetSetAside {
  /** Forget the items that were set aside at this log index or before. */
  readonly upToIndex: number;
}

/** Forgets set-aside items after an operator has looked through them. */
export const forgetSetAsideCommand: Command<'forget-set-aside', ForgetSetAside> = defineCommand({
  type: 'forget-set-aside',
  number: 18,
  growth: 'none',
  format: () => FORMAT,
  body: messageCodec({ upToIndex: count(1) }),
  reduce(transaction, { upToIndex }) {
    const items = transaction.table(setAsideTable);
    for (const prefix of setAsideUpTo(upToIndex)) items.deletePrefix(prefix);
    return undefined;
  },
});

/**
 * The input of the command that records when items were set aside. It is a separate command because
 * the log entry that sets items aside is of log format 2,
 * and has no field for the time.
 */
export interface DateSetAside {
  /** Log index at which the items were set aside. */
  readonly atIndex: number;
  /** Milliseconds since 1970. */
  readonly setAsideMs: number;
}

/** Records when items were set aside. */
export const dateSetAsideCommand: Command<'date-set-aside', DateSetAside> = defineCommand({
  type: 'date-set-aside',
  number: 47,
  growth: 'none',
  format: () => TIMES_FORMAT,
  body: messageCodec({ atIndex: count(1), setAsideMs: count(2) }),
  reduce(transaction, { atIndex, setAsideMs }) {
    const items = transaction.table(setAsideTable);
    const dated = [...items.scan(setAsidePrefix(atIndex))];
    for (const { value } of dated) items.put({ ...value, setAsideMs });
    return undefined;
  },
});

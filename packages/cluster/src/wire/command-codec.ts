import type { RemoteFailure } from '@konsul/rpc';
import type { CommandIdentity } from '../core/answer-table.js';
import { droppedKeyCount } from '../core/digest.js';
import type { Checkpoint } from '../core/outcome-hash.js';
import { ClusterError, type ClusterErrorCode } from '../errors.js';
import { type Schema, validated } from '../schema.js';
import {
  checkedSize,
  DEPTH_MAX,
  decodeValue,
  type Json,
  TYPED_PREFIX,
  textOfBytes,
} from './json.js';
import { revive, VALUE_MARK } from './typed-json.js';

// An entry of the log is the JSON [format, nowMs, sender, floor, number, id, [command]]. A member
// sends the leader one line with the JSON of a head, and a line with the last three items of each
// entry. The leader answers with lists of outcomes. An eighth item, if any, is the number of
// keys that the sender's schema drops, or an audit. A ninth says that the sender takes typed answers.
// The line of a typed command has a prefix, and its entry has format 2.

const FORMAT = 1;
const TYPED_FORMAT = 2;

/** The part of a batch that its commands share. */
export interface BatchHead {
  readonly group: string;
  readonly sender: string;
  readonly floor: number;
}

export interface CommandBatch extends BatchHead {
  /** The recoveries that the sender has followed. */
  readonly recoveryCount: number;
  readonly lines: readonly string[];
}

export interface DecodedEntry extends CommandIdentity {
  readonly nowMs: number;
  readonly command: unknown;
  /** Undefined if the sender has no schema, and in logs of release 0.4. */
  readonly droppedCount: number | undefined;
  readonly audit: Audit | undefined;
  readonly hasMarks: boolean;
  readonly takesTypedAnswer: boolean;
}

/** The last items of an entry, from the command on. */
export interface EncodedCommand extends Json {
  /** The size of the command alone. */
  readonly bytes: number;
}

/** The part of the state that members hash at this entry, and the leader's outcomes before it. */
export interface Audit {
  readonly checkpoint: Checkpoint;
  readonly part: unknown;
  readonly isLast: boolean;
}

/** The error of a command. */
export interface CommandFailure {
  readonly code: ClusterErrorCode;
  readonly message: string;
  readonly remote?: RemoteFailure;
}

/** It is stored in the table of answers. A caller that takes no typed answers sees a failure. */
interface TypedAnswer extends CommandFailure {
  readonly typed: unknown;
}

/** An answer, as a list of at most one item or typed; a failure; or null to send the command again. */
export type Outcome = readonly unknown[] | TypedAnswer | CommandFailure | null;

export const SEND_AGAIN = 'null';
const TYPED_ANSWER_START = '{"code":"ANSWER_LOST","message":"the answer needs the codec","typed":';

/**
 * Checks a command as its receivers will get it: plain JSON changes a Date, for example.
 *
 * @throws ClusterError INVALID_VALUE, TOO_LARGE
 */
export function encodeCommand(
  schema: Schema,
  json: Json,
  takesTypedAnswer: boolean,
): EncodedCommand {
  const bytes = checkedSize(json, 'the command');
  // Typed JSON is bounded while it is encoded.
  const mayBeDeep = !json.hasMarks && bytes > 2 * DEPTH_MAX;
  const input = schema !== undefined || mayBeDeep ? decodeValue(json) : undefined;
  if (mayBeDeep && isDeeperThan(DEPTH_MAX, input))
    throw new ClusterError('INVALID_VALUE', `the command is nested more than ${DEPTH_MAX} deep`);
  const count = schema
    ? droppedKeyCount(input, validated(schema, input, 'the command', takesTypedAnswer))
    : null;
  const more = takesTypedAnswer ? `,${count},1` : count === null ? '' : `,${count}`;
  return { text: `[${json.text}]${more}`, hasMarks: json.hasMarks, bytes };
}

function isDeeperThan(depth: number, value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return depth === 0 || Object.values(value).some((item) => isDeeperThan(depth - 1, item));
}

/** @param command - as `encodeCommand` writes it. */
export function encodeLine(number: number, id: string | undefined, command: Json): string {
  const prefix = command.hasMarks ? TYPED_PREFIX : '';
  return `${prefix}${number},${JSON.stringify(id ?? null)},${command.text}`;
}

export function encodeCommands({ lines, ...head }: CommandBatch): Uint8Array {
  return Buffer.from(`${JSON.stringify(head)}\n${lines.join('\n')}`);
}

export function decodeCommands(bytes: Uint8Array): CommandBatch {
  const [head = '', ...lines] = textOfBytes(bytes).split('\n');
  return { ...(JSON.parse(head) as Omit<CommandBatch, 'lines'>), lines };
}

export function encodeEntry({ sender, floor }: BatchHead, line: string, nowMs: number): string {
  const hasMarks = line.startsWith(TYPED_PREFIX);
  const [format, items] = hasMarks ? [TYPED_FORMAT, line.slice(1)] : [FORMAT, line];
  return `[${format},${Math.floor(nowMs)},${JSON.stringify(sender)},${floor},${items}]`;
}

/** Takes the request for a typed answer out of an entry that has one. */
export function withPlainAnswer(entry: string): string {
  return `${entry.slice(0, entry.lastIndexOf(','))}]`;
}

/** Its number is below its floor, so every release takes it for a repeat, and runs no command. */
export function encodeAudit(audit: Audit, nowMs: number): string {
  const line = encodeLine(0, undefined, { text: `[],${JSON.stringify(audit)}`, hasMarks: false });
  return encodeEntry({ group: '', sender: 'audit', floor: 1 }, line, nowMs);
}

/** @throws Error for an entry that this release cannot read. */
export function decodeEntry(text: string): DecodedEntry {
  type Entry = [
    number,
    number,
    string,
    number,
    number,
    string | null,
    unknown[],
    (number | Audit | null)?,
    1?,
  ];
  const [format, nowMs, sender, floor, number, id, [parsed], more, flag] = JSON.parse(
    text,
  ) as Entry;
  const hasMarks = format === TYPED_FORMAT;
  if (format !== FORMAT && !hasMarks)
    throw new Error('a newer release of @konsul/cluster wrote the command');
  const isSound =
    Number.isSafeInteger(floor) && Number.isSafeInteger(number) && /^\w+$/.test(sender);
  if (!isSound) throw new Error('the command has no sender or no number');
  const droppedCount = typeof more === 'number' ? more : undefined;
  const audit = typeof more === 'object' && more !== null ? more : undefined;
  const command = hasMarks ? revive(parsed, VALUE_MARK) : parsed;
  const takesTypedAnswer = flag === 1;
  return {
    nowMs,
    sender,
    floor,
    number,
    id,
    command,
    droppedCount,
    audit,
    hasMarks,
    takesTypedAnswer,
  };
}

/** @throws ClusterError TOO_LARGE */
export function encodeAnswer(json: Json): string {
  checkedSize(json, 'its answer');
  return json.hasMarks ? `${TYPED_ANSWER_START}${json.text}}` : `[${json.text}]`;
}

/** @returns the answer as a list of at most one item, or the failure. */
export function decodeOutcome(outcome: NonNullable<Outcome>): readonly unknown[] | CommandFailure {
  return 'typed' in outcome ? [revive(outcome.typed, VALUE_MARK)] : outcome;
}

export function encodeFailure(failure: CommandFailure): string {
  return JSON.stringify(failure);
}

export function errorOf(
  { code, message, remote }: CommandFailure,
  mayHaveRun: boolean,
): ClusterError {
  return new ClusterError(code, message, { remote, mayHaveRun });
}

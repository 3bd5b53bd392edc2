import type { RemoteFailure } from '@konsul/rpc';
import type { CommandIdentity } from '../core/answer-table.js';
import { droppedKeyCount } from '../core/digest.js';
import type { Checkpoint } from '../core/outcome-hash.js';
import { ClusterError, type ClusterErrorCode } from '../errors.js';
import { encodeChecked, type Json, type Schema, textOfBytes, validated } from './json.js';

// An entry of the log is the JSON [format, nowMs, sender, floor, number, id, [command]]. A member
// sends the leader one line with the JSON of a head, and a line with the last three items of each
// entry. The leader answers with lists of outcomes. Release 0.4 ignores an eighth item: the number of
// keys that the sender's schema drops, or an audit.

const FORMAT = 1;
/** Schemas, snapshots and audits walk a value by recursion, on every member. */
const DEPTH_MAX = 1_000;

/** The part of a batch that its commands share. */
export interface BatchHead {
  readonly group: string;
  readonly sender: string;
  readonly floor: number;
}

export interface CommandBatch extends BatchHead {
  readonly lines: readonly string[];
}

export interface DecodedEntry extends CommandIdentity {
  readonly nowMs: number;
  readonly command: unknown;
  /** Undefined if the sender has no schema, or is of release 0.4. */
  readonly droppedCount: number | undefined;
  readonly audit: Audit | undefined;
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

/** A value as `encodeValue` writes it, a failure, or null for a command that must be sent again. */
export type Outcome = readonly unknown[] | CommandFailure | null;

export const SEND_AGAIN = 'null';

/**
 * Encodes a command, and after it the number of keys that this member's schema drops.
 *
 * @throws ClusterError INVALID_VALUE, TOO_LARGE
 */
export function encodeCommand(schema: Schema, command: unknown): Json {
  const json = encodeChecked(undefined, command, 'the command');
  const mayBeDeep = json.bytes > 2 * DEPTH_MAX;
  if (schema === undefined && !mayBeDeep) return json;
  const [input] = JSON.parse(json.text) as unknown[];
  if (mayBeDeep && isDeeperThan(DEPTH_MAX, input))
    throw new ClusterError('INVALID_VALUE', `the command is nested more than ${DEPTH_MAX} deep`);
  if (schema === undefined) return json;
  const count = droppedKeyCount(input, validated(schema, input, 'the command'));
  return { text: `${json.text},${count}`, bytes: json.bytes };
}

function isDeeperThan(depth: number, value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return depth === 0 || Object.values(value).some((item) => isDeeperThan(depth - 1, item));
}

/** @param command - as `encodeCommand` writes it. */
export function encodeLine(number: number, id: string | undefined, command: string): string {
  return `${number},${JSON.stringify(id ?? null)},${command}`;
}

export function encodeCommands({ lines, ...head }: CommandBatch): Uint8Array {
  return Buffer.from(`${JSON.stringify(head)}\n${lines.join('\n')}`);
}

export function decodeCommands(bytes: Uint8Array): CommandBatch {
  const [head = '', ...lines] = textOfBytes(bytes).split('\n');
  return { ...(JSON.parse(head) as BatchHead), lines };
}

export function encodeEntry({ sender, floor }: BatchHead, line: string, nowMs: number): string {
  return `[${FORMAT},${Math.floor(nowMs)},${JSON.stringify(sender)},${floor},${line}]`;
}

/** Its number is below its floor, so every release takes it for a repeat, and runs no command. */
export function encodeAudit(audit: Audit, nowMs: number): string {
  const line = encodeLine(0, undefined, `[],${JSON.stringify(audit)}`);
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
    (number | Audit)?,
  ];
  const [format, nowMs, sender, floor, number, id, command, more] = JSON.parse(text) as Entry;
  if (format !== FORMAT) throw new Error('a newer release of @konsul/cluster wrote the command');
  const isSound =
    Number.isSafeInteger(floor) && Number.isSafeInteger(number) && /^\w+$/.test(sender);
  if (!isSound) throw new Error('the command has no sender or no number');
  const droppedCount = typeof more === 'number' ? more : undefined;
  const audit = typeof more === 'object' ? more : undefined;
  return { nowMs, sender, floor, number, id, command: command[0], droppedCount, audit };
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

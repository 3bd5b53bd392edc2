import type { RemoteFailure } from '@konsul/rpc';
import type { CommandIdentity } from '../core/answer-table.js';
import { ClusterError, type ClusterErrorCode } from '../errors.js';
import { textOfBytes } from './json.js';

// An entry of the log is the JSON [format, nowMs, sender, floor, number, id, [command]]. A member
// sends the leader one line with the JSON of a head, and a line with the last three items of each
// entry. The leader answers with lists of outcomes.

const FORMAT = 1;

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

/** @param command - as `encodeValue` writes it. */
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

/** @throws Error for an entry that this release cannot read. */
export function decodeEntry(text: string): DecodedEntry {
  type Entry = [number, number, string, number, number, string | null, unknown[]];
  const [format, nowMs, sender, floor, number, id, command] = JSON.parse(text) as Entry;
  if (format !== FORMAT) throw new Error('a newer release of @konsul/cluster wrote the command');
  const isSound =
    Number.isSafeInteger(floor) && Number.isSafeInteger(number) && /^\w+$/.test(sender);
  if (!isSound) throw new Error('the command has no sender or no number');
  return { nowMs, sender, floor, number, id, command: command[0] };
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

import type { OccasionalLog } from '@konsul/runtime/internal';
import { droppedKeyCount, mix } from '../../core/digest.js';
import type { LogPosition } from '../../core/member.js';
import { failureOf, reasonOf } from '../../errors.js';
import { refusePromise } from '../../options.js';
import { type Schema, validated } from '../../schema.js';
import { type DecodedEntry, encodeAnswer, encodeFailure } from '../../wire/command-codec.js';
import type { Codec } from '../codec.js';
import type { Storage } from './storage.js';

/** The text of an error differs between versions of Node, so all errors have one hash. */
const THREW = -1;

/** The result of a command on one replica. */
export interface CommandResult {
  /** For its sender, in JSON. All replicas keep it for a repeated command, so it is equal in all releases. */
  readonly text: string;
  /** The first answer in its place, with marks for the parts that JSON has emptied. */
  readonly markedText?: string | undefined;
  /** For the outcome hash. */
  readonly digest: number;
}

export interface CommandRules {
  readonly storage: Storage;
  readonly commands: Schema;
  readonly codec: Codec;
  readonly occasionalLog: OccasionalLog;
}

export const SKIPPED: CommandResult = {
  text: encodeFailure({
    code: 'REMOTE',
    message: 'the command has stopped every member, and was skipped',
    remote: { code: 'SKIPPED', message: 'the command was skipped' },
  }),
  digest: THREW,
};

/** Throws if this replica cannot do what the others may do. */
export function runCommand(
  entry: DecodedEntry,
  { index, term }: LogPosition,
  rules: CommandRules,
): CommandResult {
  const { storage, commands, codec, occasionalLog } = rules;
  const subject = `the command at index ${index}, perhaps of a newer program,`;
  const command = validated(commands, entry.command, subject);
  const droppedCount = droppedKeyCount(entry.command, command);
  let answer: unknown;
  try {
    answer = refusePromise(storage.apply(command, { index, nowMs: entry.nowMs }, term));
  } catch (error) {
    if (storage.isFault(error)) throw error;
    // The caller gets no stack, and these two errors are mistakes of the program, not refusals.
    if (error instanceof TypeError || error instanceof ReferenceError)
      occasionalLog.warn('apply', 'apply threw', { index, error });
    const { code, message } = failureOf(error);
    const remote = { code, message: message.slice(0, 4096) };
    const text = encodeFailure({
      code: 'REMOTE',
      message: `apply threw: ${remote.message}`,
      remote,
    });
    return { text, digest: THREW };
  }
  // Members may have different codecs, so the hash does not depend on the answer's encoding.
  const digest = mix(mix(0, droppedCount), storage.outcomeOf(answer));
  try {
    const json = codec.encodeAnswer(answer, entry.takesTypedAnswer);
    const text = encodeAnswer(json);
    const marked = codec.markAnswer(answer, json);
    return { text, markedText: marked && `[${marked.text}]`, digest };
  } catch (error) {
    const message = `the command has run, but ${reasonOf(error)}`;
    return { text: encodeFailure({ code: 'ANSWER_LOST', message }), digest };
  }
}

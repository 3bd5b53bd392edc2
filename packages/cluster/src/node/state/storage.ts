import type { StateMachineSnapshot } from '@konsul/raft';
import type { AnswerTable } from '../../core/answer-table.js';
import type { AuditPart, CommandContext } from '../../group.js';

/** The time in the entries of a log. */
export interface EntryClock {
  /** The time for a new entry of a leader that has applied all entries of earlier terms. */
  stamp(term: number): number;
  /** Gets the time of each entry that is applied. */
  note(timeMs: number, index: number, term?: number): void;
  /** False while the leader of this term has yet to write the first command, which sets the time. */
  isWritable?(term: number): boolean;
  /** False while a read of this replica could miss what the first command of this term changes. */
  isReadable?(term: number): boolean;
}

/** The hashes of some parts of an image, by which its receiver checks the restored state. */
export type Samples = readonly (readonly [part: unknown, digest: number])[];

/** The form of an image that the program chooses, and that a deployment can therefore change. */
export interface ProgramForm {
  /** Whether images change without a command. Nothing may be applied meanwhile. */
  differsFromItself(): Promise<boolean>;
}

/** A program's machine together with the cluster's own records, in memory or on disk. */
export interface Storage {
  /** The state outlives the process, so a start replays no command. */
  readonly isOnDisk: boolean;
  /** For a state that knows its size: that, and the bytes of a snapshot for each of its bytes. */
  readonly size?: { readonly bytes: number; readonly snapshotRatio: number };
  /** For a state that knows its size: whether that was much larger before. */
  readonly peak?: { readonly hasShrunk: boolean; forget(): void };
  /** The state holds all entries up to here. */
  readonly appliedIndex: number;
  readonly table: AnswerTable;
  readonly entryClock: EntryClock;
  readonly form?: ProgramForm;
  /** Runs `work`, which calls `advance` after each entry, and then stores the records. */
  transaction(work: () => void): void;
  advance(index: number): void;
  /** Makes the records fit the state again after `transaction` has thrown. */
  reload(): Promise<void>;
  apply(command: unknown, context: CommandContext, term: number): unknown;
  /** Whether an error of `apply` is no answer, since other members may not get it. */
  isFault(error: unknown): boolean;
  /** A hash of what the last `apply` did, which is the same wherever it did the same. */
  outcomeOf(answer: unknown): number;
  nextPart(previous: unknown): AuditPart;
  /** Undefined if the state cannot be hashed. Never throws. */
  digest(part: unknown): number | undefined;
  snapshot(): StateMachineSnapshot | Promise<StateMachineSnapshot>;
  restore(index: number, data: AsyncIterable<Uint8Array>): Promise<void>;
  /** Hashes the first part and `audited`, if the receiver of an image cannot hash the image itself. */
  sample?(audited: unknown): Samples;
  /**
   * As `restore`, but keeps the present state unless the new one hashes like the image. A storage that
   * runs no code of the program needs no such check.
   *
   * @returns the reason for keeping the present state.
   */
  replace?(
    index: number,
    data: AsyncIterable<Uint8Array>,
    samples: Samples,
  ): Promise<string | undefined>;
  /** Goes back to the state before the first entry. A storage needs it for the role `copy`. */
  clear?(): void;
  close(): void | Promise<void>;
}

export const WHOLE_STATE: AuditPart = { part: null, isLast: true };

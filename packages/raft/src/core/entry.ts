import type { Configuration } from './membership.js';

/**
 * The purpose of an entry. `command` goes to the state machine, `configuration` changes the
 * membership, `no-op` opens a leader's term, `restore` is a piece of a backup.
 */
export type EntryKind = 'command' | 'configuration' | 'no-op' | 'restore';

/**
 * One slot of the replicated log. Index and term together identify an entry for ever: two logs that
 * hold the same pair hold the same entry and the same entries before it.
 *
 * Source: Ongaro's dissertation, section 3.3 and figure 3.2 (Log Matching).
 */
export interface Entry {
  /** 1 for the first entry of a group's life; contiguous; a safe integer. */
  readonly index: number;
  /** The term of the leader that made the entry; a safe integer, at least 1. */
  readonly term: number;
  readonly kind: EntryKind;
  /** Opaque for commands, an encoded configuration for configurations, empty for no-ops. */
  readonly data: Uint8Array;
}

/**
 * The state besides the log that must survive a restart. It is written to the same ordered stream
 * as the entries, so a crash can never keep an entry and lose the record of its term.
 *
 * Source: dissertation, section 3.8.
 */
export interface HardState {
  /** The latest term this server has seen; 0 before its first. It never decreases. */
  readonly term: number;
  /**
   * The server that got this server's vote in `term`; undefined when none did. Once set, it does
   * not change within the term.
   */
  readonly votedFor: string | undefined;
  /** The highest index known to be committed; may lag behind and is learned again after a restart. */
  readonly commitIndex: number;
}

/**
 * A snapshot replaces the whole log up to and including `index`.
 *
 * Source: dissertation, section 5.1.
 */
export interface SnapshotMetadata {
  /** The index of the last entry that the snapshot replaces. */
  readonly index: number;
  /** The term of that entry. */
  readonly term: number;
  /** The membership as of `index`. */
  readonly configuration: Configuration;
  /** The index of the entry that made `configuration`; at most `index`. */
  readonly configurationIndex: number;
  /** Bytes of the state machine's image. */
  readonly sizeBytes: number;
  /** The name of the snapshot in its store; never reused. */
  readonly id: string;
}

/**
 * The fixed number of bytes that each entry counts against byte limits, in addition to its data.
 */
export const entryOverheadBytes = 24;

/**
 * The bytes that an entry counts for against byte limits. Only `commandBytesMax` counts the data
 * alone.
 */
export function entryBytes(entry: Entry): number {
  return entry.data.length + entryOverheadBytes;
}

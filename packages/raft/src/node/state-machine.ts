import type { Logger } from '@konsul/runtime';
import type { SnapshotMetadata } from '../core/entry.js';

/** A committed command on its way into the state machine. */
export interface CommandEntry {
  readonly index: number;
  readonly term: number;
  readonly data: Uint8Array;
}

/** An image of a state machine after one entry of the log. */
export interface StateMachineSnapshot {
  /** The image, in pieces. It is read while further commands are applied, so it must not change. */
  readonly data: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  /** Called once when the image has been written or given up. */
  readonly release?: () => void;
}

/** The facts about a starting node that `lastApplied` gets. */
export interface StateMachineStart {
  /** The last index of the node's log. A state that is further belongs to another log. */
  readonly lastIndex: number;
  readonly logger: Logger;
}

/**
 * The state that a group replicates. Every server applies the same commands in the same order, so
 * `apply` must depend on nothing else: time, randomness and settings must be part of the commands.
 *
 * An error thrown by any method but `checkBackup` stops the node: its state can no longer be
 * trusted.
 *
 * Source: Schneider, "Implementing Fault-Tolerant Services Using the State Machine Approach"
 * (1990); Ongaro, sections 2.1 and 5.1.
 */
export interface StateMachine<Result> {
  /**
   * Applies commands in order.
   *
   * @returns one result per command. A plain array is faster than a promise of one.
   */
  apply(entries: readonly CommandEntry[]): readonly Result[] | Promise<readonly Result[]>;
  /** Takes an image of the present state. No command is applied until it returns, so be quick. */
  snapshot(): StateMachineSnapshot | Promise<StateMachineSnapshot>;
  /**
   * Replaces the whole state by an image. If `data` throws at the node's start because the snapshot
   * is damaged, it is called again with an older one, if there is any.
   */
  restore(metadata: SnapshotMetadata, data: AsyncIterable<Uint8Array>): Promise<void>;
  /**
   * Reads a backup to its end and throws if `restore` would fail on it. Must change nothing;
   * commands may be applied meanwhile. The leader calls it before a backup takes effect anywhere.
   * Without this method, an unreadable backup stops every server of the group.
   *
   * The node yields to the event loop between chunks. If the check blocks the loop for longer than
   * an election timeout, the leader loses its leadership and the restore fails with DROPPED.
   */
  checkBackup?(data: AsyncIterable<Uint8Array>): Promise<void>;
  /**
   * For a state machine that keeps its state on disk: the index of the last command or snapshot
   * that would survive a crash now; 0 when there is none or a restore was interrupted. Called once,
   * at the start. The node applies the log from there, and restores a snapshot only if the log no
   * longer reaches back that far.
   */
  lastApplied?(start?: StateMachineStart): number | Promise<number>;
  /**
   * The total time that `apply` has worked, for `snapshotReplayMs`. Without it the node measures
   * each call, which overstates the replay of a state machine that yields to other work.
   */
  readonly applyTimeMs?: number;
}

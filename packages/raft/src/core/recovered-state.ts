import type { Entry, HardState, SnapshotMetadata } from './entry.js';
import type { FillMark } from './filling.js';
import type { TermRun } from './term-runs.js';

/**
 * The state that a server finds on its disk when it starts; all of it is durable.
 *
 * A fresh server starts from {@link emptyRecoveredState}.
 */
export interface RecoveredState {
  readonly hardState: HardState;
  /** The newest snapshot, if there is one. The state machine must have been restored from it. */
  readonly snapshot?: SnapshotMetadata;
  /** The index before the first entry of the log (0 when the log starts at 1), and its term. */
  readonly baseIndex: number;
  readonly baseTerm: number;
  /** The last entry of the log; equal to `baseIndex` when it is empty. */
  readonly lastIndex: number;
  /** The terms of the retained entries, run-length encoded, ascending. */
  readonly terms: readonly TermRun[];
  /** Every retained entry of kind `configuration`, ascending. */
  readonly configurationEntries: readonly Entry[];
  /** The last entry that the state machine has applied already; default: the snapshot's index. */
  readonly appliedIndex?: number;
  /** The last `fillMark` of a `persist` effect. */
  readonly fillMark?: FillMark | undefined;
}

/** The state of a server that has never run. */
export const emptyRecoveredState: RecoveredState = {
  hardState: { term: 0, votedFor: undefined, commitIndex: 0 },
  baseIndex: 0,
  baseTerm: 0,
  lastIndex: 0,
  terms: [],
  configurationEntries: [],
};

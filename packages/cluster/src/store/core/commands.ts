import { invariant } from '@konsul/runtime/core/internal';
import { applyToQueues } from './jobs/apply.js';
import type { QueueOperation } from './jobs/operations.js';
import { upgradeRuns } from './jobs/upgrade.js';
import { applyToLeases, isHeld, type LeaseOperation, sweep } from './lease-operations.js';
import { applyToMaps, type MapOperation } from './map-operations.js';
import { type Context, DONE, type Outcome } from './outcome.js';
import type { Draft } from './rows.js';
import { claimTick, type Tick } from './ticks.js';
import { tokenAtTermStart } from './tokens.js';

// Nothing here calls a program's code, decodes its values, or reads a clock. The meaning of an
// operation, its limits included, is part of the log's format: a change needs a new version.

export type Operation = (
  | MapOperation
  | LeaseOperation
  | QueueOperation
  | { readonly type: 'tick'; readonly schedule: string; readonly tick: Tick }
  /** Moves the time, as every command does, and removes expired rows. */
  | { readonly type: 'sweep' }
  | {
      readonly type: 'clock';
      readonly wallOffsetMs: number;
      /** From version 2 on, in a term's first command: the time that a majority of the clocks has reached. */
      readonly majorityWallMs?: number | undefined;
    }
) & {
  /** From version 2 on: the key of a row in `held`, without which the operation is refused. */
  readonly fence?: string | undefined;
};

/** The operations of one member in one turn of its event loop. */
export interface Command {
  /** The first command of a newer version moves the store to it, for good. */
  readonly version: number;
  readonly bytesMax: number;
  /** Of a client's command: it runs only if the log remembers all ids after this entry. */
  readonly sinceIndex?: number | undefined;
  readonly operations: readonly Operation[];
}

export interface Answer {
  /** The revision of the first operation. */
  readonly revision: number;
  readonly outcomes: readonly Outcome[];
}

/** @param entry - the store's time and Raft's term at the leader that wrote the command. */
export function applyCommand(
  draft: Draft,
  { version, bytesMax, operations }: Command,
  entry: { readonly timeMs: number; readonly term: number },
): Answer {
  const context = { bytesMax, term: entry.term };
  const revision = draft.revision + 1;
  draft.timeMs = Math.max(draft.timeMs, entry.timeMs);
  draft.step = 0;
  if (draft.version === 1 && version > 1) upgradeRuns(draft);
  draft.version = Math.max(draft.version, version);
  const outcomes = operations.map((operation) => {
    draft.revision += 1;
    draft.step = 0;
    return applyOperation(draft, operation, context);
  });
  return { revision, outcomes };
}

/** Whether a program's operation has no form in version 1. */
export function needsVersion2(operation: Operation): boolean {
  if (operation.type === 'add') return operation.details !== undefined;
  if (operation.type === 'commit') return operation.commit.jobs !== undefined;
  return ['cancel', 'forget', 'pause', 'clear'].includes(operation.type);
}

export function hasMapBounds(operation: Operation): boolean {
  const writes = operation.type === 'commit' ? operation.commit.writes : [operation];
  return writes.some((one) => 'mapBytesMax' in one && one.mapBytesMax !== undefined);
}

/** The form for version 1, in which no map evicts. */
export function withoutMapBounds(operation: Operation): Operation {
  if (operation.type === 'set' || operation.type === 'increment')
    return { ...operation, mapBytesMax: undefined };
  if (operation.type !== 'commit') return operation;
  const writes = operation.commit.writes.map(({ key, value, ttlMs }) => ({ key, value, ttlMs }));
  return { ...operation, commit: { ...operation.commit, writes } };
}

/** The keys of maps that an operation may change. */
export function writtenKeys(operation: Operation): string[] {
  if (operation.type === 'commit') return operation.commit.writes.map(({ key }) => key);
  const { type } = operation;
  return type === 'set' || type === 'delete' || type === 'increment' ? [operation.key] : [];
}

function applyOperation(draft: Draft, operation: Operation, context: Context): Outcome {
  if (operation.fence !== undefined) {
    invariant(draft.version > 1, 'version 1 has no fences');
    if (!isHeld(draft, operation.fence)) return { refusal: 'not-held' };
  }
  switch (operation.type) {
    case 'set':
    case 'delete':
    case 'increment':
    case 'commit':
      return applyToMaps(draft, operation, context);
    case 'add':
    case 'work':
    case 'retry':
    case 'remove':
    case 'progress':
    case 'cancel':
    case 'forget':
    case 'pause':
    case 'clear':
    case 'advance':
      return applyToQueues(draft, operation, context);
    case 'open':
    case 'renew':
    case 'close':
    case 'expire':
    case 'lock':
    case 'unlock':
      return applyToLeases(draft, operation, context);
    case 'tick':
      return claimTick(draft, operation.schedule, operation.tick, context);
    case 'sweep':
      sweep(draft);
      return { hasWallClock: draft.wallTerm === context.term };
    case 'clock':
      if (operation.majorityWallMs !== undefined) {
        invariant(draft.version > 1, 'the tokens of version 1 follow no clock');
        draft.token = tokenAtTermStart(draft, context.term, operation.majorityWallMs);
      }
      draft.wallOffsetMs = operation.wallOffsetMs;
      draft.wallTerm = context.term;
      return DONE;
  }
}

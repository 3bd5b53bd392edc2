import { applyToLeases, type LeaseOperation, sweep } from './lease-operations.js';
import { applyToMaps, type MapOperation } from './map-operations.js';
import type { Context, Outcome } from './outcome.js';
import { applyToQueues, type QueueOperation } from './queue-operations.js';
import type { Draft } from './rows.js';
import { claimTick, type Tick } from './ticks.js';

// Nothing here calls a program's code, decodes its values, or reads a clock. The meaning of an
// operation, its limits included, is part of the log's format: a change needs a new version.

export type Operation =
  | MapOperation
  | LeaseOperation
  | QueueOperation
  | readonly [type: 'tick', schedule: string, tick: Tick]
  /** Moves the time, as every command does, and removes expired rows. Gives 1 if the wall clock is known. */
  | readonly [type: 'sweep']
  | readonly [type: 'clock', wallOffsetMs: number];

/** The operations of one member in one turn of its event loop. */
export type Command = readonly [version: number, bytesMax: number, ...operations: Operation[]];

/** The outcomes of a command's operations, after the revision of the first. */
export type Answer = readonly [revision: number, ...outcomes: Outcome[]];

/** @param entry - the store's time and Raft's term at the leader that wrote the command. */
export function applyCommand(
  draft: Draft,
  [, bytesMax, ...operations]: Command,
  entry: { readonly timeMs: number; readonly term: number },
): Answer {
  const context = { bytesMax, term: entry.term };
  const answer: [number, ...Outcome[]] = [draft.revision + 1];
  draft.timeMs = Math.max(draft.timeMs, entry.timeMs);
  for (const operation of operations) {
    draft.revision += 1;
    answer.push(applyOperation(draft, operation, context));
  }
  return answer;
}

function applyOperation(draft: Draft, operation: Operation, context: Context): Outcome {
  switch (operation[0]) {
    case 'set':
    case 'delete':
    case 'increment':
    case 'commit':
      return applyToMaps(draft, operation, context);
    case 'add':
    case 'work':
    case 'retry':
    case 'remove':
      return applyToQueues(draft, operation, context);
    case 'open':
    case 'renew':
    case 'close':
    case 'lock':
    case 'unlock':
      return applyToLeases(draft, operation, context);
    case 'tick':
      return claimTick(draft, operation[1], operation[2], context);
    case 'sweep':
      sweep(draft);
      return Number(draft.wallTerm === context.term);
    case 'clock':
      draft.wallOffsetMs = operation[1];
      draft.wallTerm = context.term;
      return 1;
  }
}

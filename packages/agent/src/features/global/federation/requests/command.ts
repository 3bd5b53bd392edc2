import {
  refuseWrite,
  syncedVersionOf,
  type WriteOperation,
} from '@konsul/replicator/core/internal';
import { type Command, type CommandFinder, defineCommand } from '../../../../store/command.js';
import { growthOfEntry } from '../../../../store/command-set.js';
import type { Growth } from '../../../../store/growth.js';
import type { State } from '../../../../store/state.js';
import type { StateTransaction } from '../../../../store/state-transaction.js';
import type { GlobalKind } from '../../../global-kind.js';
import { globalKindsOf } from '../kinds.js';
import type { GlobalWriteResult } from '../messages.js';
import { reduceFederation } from '../reduce.js';
import { kindOf, REQUEST_FORMAT } from '../replace-items.js';
import { currentRole } from '../table.js';
import { decide, refused } from './decide.js';
import { NO_VERSION } from './indexes.js';
import { type LoggedRequest, loggedRequestCodec, OVERTAKEN, outcomeCodec } from './messages.js';
import { readRequest } from './registry.js';
import { storedResult, storeResult } from './stored-results.js';

/** Executes a request about global data in the primary: once, and on the newest state. */
export const requestCommand: Command<'global-request', LoggedRequest, GlobalWriteResult> =
  defineCommand({
    type: 'global-request',
    number: 61,
    growth: requestGrowth,
    format: formatOf,
    body: loggedRequestCodec,
    reduce: execute,
  });

function formatOf({ format }: LoggedRequest): number {
  return Math.max(REQUEST_FORMAT, format);
}

/** A request grows the state like the entry that would execute it outside a federation. */
function requestGrowth({ sent }: LoggedRequest, state: State, commands: CommandFinder): Growth {
  const read = readRequest(state, sent);
  const entry = read?.endpoint.command?.(read.request, undefined, state);
  return entry instanceof Uint8Array ? growthOfEntry(commands, entry, state) : 'data';
}

function execute(transaction: StateTransaction, logged: LoggedRequest): GlobalWriteResult {
  const { sent, datacenter } = logged;
  const { id, claim } = sent;
  const earlier = storedResult(transaction.base, id);
  if (earlier !== undefined) return earlier;
  const refusal = refuseWrite(currentRole(transaction), datacenter, { claim });
  if (refusal !== undefined) return { refusal, ...NO_VERSION };

  let decision = decide(transaction.base, logged, transaction.index);
  if (decision.operations.length > 0) {
    if (logged.isFailing === true) return { refusal: OVERTAKEN, ...NO_VERSION };
    const kinds = globalKindsOf(transaction);
    const added = logged.added.map((one) => withRolloutId(kinds, one, decision.rolloutId));
    const operations = [...decision.operations, ...added];
    const written = reduceFederation(transaction, kinds, {
      datacenter,
      command: { action: { type: 'write', claim, id, operations }, random: id, pool: [] },
      format: formatOf(logged),
      skipsBlockers: decision.isDenial === true,
    });
    if (written.objection !== undefined) decision = refused(written.objection);
    else if (written.refusal !== undefined) return { refusal: written.refusal, ...NO_VERSION };
  }
  // Even a request that changed nothing has read this state, so its caller waits until it holds it.
  const position = syncedVersionOf(currentRole(transaction).line) ?? NO_VERSION;
  const outcome = outcomeCodec.encode(decision.outcome);
  const result = { refusal: '', ...position, rolloutId: decision.rolloutId, outcome };
  storeResult(transaction, id, result);
  return result;
}

function withRolloutId(
  kinds: readonly GlobalKind[],
  operation: WriteOperation,
  rolloutId: string | undefined,
): WriteOperation {
  if (rolloutId === undefined || operation.type !== 'set') return operation;
  const value = kindOf(kinds, operation.key)?.withRolloutId?.(operation.value, rolloutId);
  return value === undefined ? operation : { ...operation, value };
}

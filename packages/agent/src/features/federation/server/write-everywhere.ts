import type { WriteOperation } from '@konsul/replicator/core';
import type { Consensus } from '../../../cluster/consensus.js';
import { RequestError } from '../../../request/request-error.js';
import type { GlobalWriteReceipt } from '../../../request/server-role.js';
import { isFailure } from '../../../store/apply-entry.js';
import type { Command } from '../../../store/command.js';
import { entryOf } from '../../../store/command-set.js';
import type { State } from '../../../store/state.js';
import { writtenEverywhere } from '../global-writes.js';

/** The parts of a server that are needed to write global data. */
export interface GlobalLog {
  readonly consensus: Pick<Consensus, 'propose'>;
  readonly holder: { readonly state: State };
  /**
   * Writes on this server's own behalf, without a caller's token. Rejects with a RequestError
   * unless this server is the primary's leader.
   */
  readonly writeGlobally: (operations: readonly WriteOperation[]) => Promise<GlobalWriteReceipt>;
}

/**
 * Applies a command to global data: through the primary if the datacenter belongs to a federation,
 * or else in the datacenter's own log. Rejects if the command is refused.
 */
export async function writeEverywhere<Input, Value>(
  { consensus, holder, writeGlobally }: GlobalLog,
  command: Command<string, Input, Value>,
  input: Input,
): Promise<Value> {
  const { state } = holder;
  const { global, answerGlobal } = writtenEverywhere(command);
  const operations = global(input, state);
  if (isFailure(operations)) throw refused(operations.message);
  if (operations === undefined || operations === 'conflict') {
    const result = await consensus.propose(entryOf(command, input));
    if (result.type === 'failure') throw refused(result.message);
    if (result.type === 'ignored') throw refused('the log does not know the command');
    return (result.type === 'value' ? result.value : undefined) as Value;
  }
  const { isDone } = await writeGlobally(operations);
  const answer = answerGlobal(input, { before: state, after: holder.state, isDone });
  if (isFailure(answer)) throw refused(answer.message);
  return answer;
}

function refused(reason: string): RequestError {
  return new RequestError('INTERNAL', reason);
}

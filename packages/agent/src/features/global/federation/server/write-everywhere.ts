import type { Consensus } from '../../../../cluster/consensus.js';
import { RequestError } from '../../../../request/request-error.js';
import { isFailure } from '../../../../store/apply-entry.js';
import type { CommandFailure } from '../../../../store/command-failure.js';
import type { State } from '../../../../store/state.js';
import type { GlobalEndpoint } from '../../../global-rule.js';
import type { OwnWrite } from '../requests/own-write.js';
import { isFederated } from '../table.js';
import type { Committed } from './global-requests.js';

/** The parts of a server that are needed to write global data. */
export interface GlobalLog {
  readonly consensus: Pick<Consensus, 'propose'>;
  readonly holder: { readonly state: State };
  /**
   * Executes a request on this server's own behalf, without a caller's token. Rejects with a
   * RequestError unless this server is the primary's leader.
   */
  readonly writeGlobally: <Input, Value>(
    endpoint: GlobalEndpoint<Input, Value>,
    input: Input,
  ) => Promise<Committed<Value>>;
}

/**
 * Changes global data on this server's own behalf: as a global write if the datacenter belongs to a
 * federation, or else in the datacenter's own log. Rejects if the command is refused.
 */
export async function writeEverywhere<Input, Value>(
  { consensus, holder, writeGlobally }: GlobalLog,
  endpoint: OwnWrite<Input, Value>,
  input: Input,
): Promise<Value> {
  const viaFederation = async (): Promise<Value> =>
    accepted((await writeGlobally(endpoint, input)).answer);
  if (isFederated(holder.state)) return await viaFederation();
  const outcome = await consensus.propose(accepted(endpoint.command(input)));
  // The entry that bootstraps the federation may have come first.
  if (isFailure(outcome) && isFederated(holder.state)) return await viaFederation();
  const result = accepted(outcome);
  if (result.type === 'ignored') {
    throw new RequestError('INTERNAL', 'the log does not know the command');
  }
  return (result.type === 'value' ? result.value : undefined) as Value;
}

/** Returns the result of a command. @throws RequestError if it is a failure. */
export function accepted<Value>(result: Value | CommandFailure): Value {
  if (isFailure(result)) throw new RequestError('INTERNAL', result.message);
  return result;
}

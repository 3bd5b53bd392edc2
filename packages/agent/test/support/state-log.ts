import type { RoleAction } from '@konsul/replicator/core';
import type { GlobalWriteResult } from '../../src/features/global/federation/messages.js';
import { outcomeCodec } from '../../src/features/global/federation/requests/messages.js';
import type { GlobalEndpoint } from '../../src/features/global-rule.js';
import { applyCommand, stateSchema } from '../../src/features/state-machine.js';
import type { CommandResult } from '../../src/store/command-failure.js';
import { demand } from '../../src/store/message.js';
import { emptyState, type State } from '../../src/store/state.js';
import { type Command, encodeCommand } from './commands.js';
import { sentRequest } from './global-requests.js';

/**
 * The replicated state of one datacenter, to which tests apply commands as consecutive log entries.
 */
export class StateLog {
  state: State = emptyState(stateSchema);
  /** The index of the last log entry. */
  index = 0;

  apply(command: Command): CommandResult {
    this.index += 1;
    const applied = applyCommand(this.state, encodeCommand(command), this.index);
    this.state = applied.state;
    return applied.result;
  }

  /**
   * Executes a request about global data, as the primary dc1 does.
   * @returns the response, or the text of a failure or refusal.
   */
  execute<Request, Response>(
    endpoint: GlobalEndpoint<Request, Response>,
    request: Request,
    id: string = `request-${this.index}`,
  ): Response | string {
    const sent = sentRequest(endpoint, request, { state: this.state, id });
    const facts = { datacenter: 'dc1', accessorId: '', nowMs: 0, format: 0, added: [] };
    const result = this.apply({ type: 'global-request', sent, ...facts });
    if (result.type !== 'value') throw new Error(JSON.stringify(result));
    const written = result.value as GlobalWriteResult;
    if (written.outcome === undefined) return written.refusal || 'the answer is lost';
    const { refusal, message, response } = demand(outcomeCodec.decode(written.outcome));
    return refusal || message || demand(endpoint.response.decode(response));
  }

  /** Applies an action to the datacenter's role in its federation. */
  act(action: RoleAction): CommandResult {
    const random = (this.index + 1).toString(16).padStart(16, '0');
    return this.apply({
      type: 'federation',
      datacenter: 'dc1',
      command: { action, random, pool: [] },
    });
  }
}

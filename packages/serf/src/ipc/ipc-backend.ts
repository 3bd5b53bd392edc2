import type { OutgoingQuery } from '../serf.js';
import type { AgentEvent } from './agent-event.js';
import type { IpcOutcome } from './ipc-connection.js';
import type { IpcOperation, IpcQueryRequest } from './ipc-request.js';

/** The agent behind the command port. */
export interface IpcBackend {
  /**
   * Carries out an operation. A failure is reported either in the outcome or by rejecting; the
   * client then gets the error's message.
   */
  run(operation: IpcOperation): Promise<IpcOutcome>;
  /** Sends a query to the pool. If the promise rejects, the client gets the error's message. */
  query(request: IpcQueryRequest): Promise<OutgoingQuery>;
  /** Called after a client got the answer to its `leave`; the agent may stop now. */
  onLeaveAnswered(): void;
  /** @returns a function that removes the listener. */
  onEvent(listener: (event: AgentEvent) => void): () => void;
}

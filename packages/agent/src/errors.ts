import { escapeControls } from '@konsul/runtime/internal';

/**
 * The reason of an {@link AgentError}.
 *
 * - `INVALID_CONFIG`: configuration files or flags contradict each other or exceed a bound; nothing was
 *   started. Correct the settings that the message names and start again.
 * - `INVALID_USAGE`: a command was called with wrong flags or arguments; nothing was done.
 * - `UNREACHABLE`: no answer from the agent's HTTP API. Reads may be tried again; a write may or may
 *   not have happened.
 * - `UNEXPECTED_RESPONSE`: the HTTP API answered with an error; the message carries its status and
 *   text.
 * - `LISTEN_FAILED`: a listener could not bind its address; the message names both. The agent's other
 *   parts were stopped again.
 * - `DATA_DIRECTORY`: the data directory cannot be used as it is; the message gives the reason. Nothing
 *   in it was changed and nothing was started.
 * - `START_FAILED`: a part of the agent could not be started; the parts started before it were stopped
 *   again.
 */
export type AgentErrorCode =
  | 'INVALID_CONFIG'
  | 'INVALID_USAGE'
  | 'UNREACHABLE'
  | 'UNEXPECTED_RESPONSE'
  | 'LISTEN_FAILED'
  | 'DATA_DIRECTORY'
  | 'START_FAILED';

/**
 * The class of all errors that this package raises on purpose. Recognise them with {@link
 * isAgentError}.
 */
export class AgentError extends Error {
  override readonly name = 'AgentError';
  readonly code: AgentErrorCode;
  /** The message without the code in front, as a command line shows it. Control characters are escaped. */
  readonly detail: string;

  constructor(code: AgentErrorCode, detail: string, options?: ErrorOptions) {
    const printable = escapeControls(detail, '\n\t');
    super(`[${code}] ${printable}`, options);
    this.code = code;
    this.detail = printable;
  }
}

/**
 * Whether a value is an {@link AgentError}, and has the given code if there is one. Also recognises
 * errors of another copy of this package.
 */
export function isAgentError(value: unknown, code?: AgentErrorCode): value is AgentError {
  if (!(value instanceof Error) || value.name !== 'AgentError') return false;
  return code === undefined || (value as AgentError).code === code;
}

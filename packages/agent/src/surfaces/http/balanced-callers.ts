import { plainAddress } from '@konsul/runtime/internal';
import { isAgentlessCaller } from '../../config/agentless-settings.js';
import { ERROR_HEADER } from '../../kit/http/http-error.js';
import type { HttpConfig } from '../../kit/http/route.js';
import type { Exchange } from './exchange.js';
import type { RenderedResponse } from './rendered-response.js';

/** The errors of a server without a leader. Another server may have one. */
const LEADERLESS: ReadonlySet<string | undefined> = new Set([
  'NO_LEADER',
  'NOT_READY',
  'UNKNOWN_OUTCOME',
]);

/**
 * Whether to close the connection after a response, so that a caller in `agentless.callers` moves to
 * another server. A load balancer that passes on TCP chooses a server only for a new connection.
 */
export function shouldMoveCaller(
  config: HttpConfig,
  { message }: Exchange,
  { status, head }: RenderedResponse,
): boolean {
  if (status < 500 || !LEADERLESS.has(head[head.indexOf(ERROR_HEADER) + 1])) return false;
  return isAgentlessCaller(config, plainAddress(message.socket.remoteAddress ?? ''));
}

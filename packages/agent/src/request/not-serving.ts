import type { Call } from './call.js';
import { RequestError } from './request-error.js';
import type { ServerRole } from './server-role.js';

/** Sends a call that has not run to another server. It never reaches an application. */
export const NOT_SERVING: RequestError = new RequestError('INTERNAL', 'this server cannot serve');

/**
 * Whether this server should leave a call to another one, because it cannot serve. A call from an
 * agent that cannot choose another server always stays.
 */
export function isForOtherServer({ origin }: Pick<Call, 'origin'>, role: ServerRole): boolean {
  if (origin === 'here') return role.isPeerServing === true;
  return origin === 'choosing-peer' && role.serving === 'not-serving';
}

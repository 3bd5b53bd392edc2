import { RequestError } from '../../../../request/request-error.js';

/**
 * Checks whether a server can write global data on its own behalf. Returns undefined if it can,
 * which means that it is the primary's leader; otherwise returns the error.
 *
 * Such a write is never forwarded: it has no token, so another server would refuse it as anonymous.
 * Instead, the error `NO_LEADER` causes the whole request to be retried at the next leader.
 */
export function ownWriteBlocker(server: {
  readonly datacenter: string;
  readonly primary: string;
  readonly isLeading: boolean;
}): RequestError | undefined {
  const { datacenter, primary, isLeading } = server;
  if (!isLeading) return new RequestError('NO_LEADER', 'No cluster leader');
  if (primary === datacenter) return undefined;
  return new RequestError('NOT_READY', `"${primary}" has become the primary datacenter; try again`);
}

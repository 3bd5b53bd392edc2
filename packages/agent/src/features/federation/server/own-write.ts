import { RequestError } from '../../../request/request-error.js';

/**
 * Why a server cannot write global data in its own name; undefined: it leads the primary, so it can.
 *
 * Such a write is never forwarded: it has no token, so another server would refuse it as anonymous.
 * The error `NO_LEADER` makes the request path repeat the whole request at the next leader instead.
 */
export function objectionToOwnWrite(server: {
  readonly datacenter: string;
  readonly primary: string;
  readonly isLeading: boolean;
}): RequestError | undefined {
  const { datacenter, primary, isLeading } = server;
  if (!isLeading) return new RequestError('NO_LEADER', 'No cluster leader');
  if (primary === datacenter) return undefined;
  return new RequestError('NOT_READY', `"${primary}" has become the primary datacenter`);
}

import { type Clock, createOccasionalLog, type Logger } from '@konsul/runtime/internal';
import { RequestError } from '../../request/request-error.js';
import type { Requester, RequestOptions } from '../../request/requester.js';

export interface RefusalLogOptions {
  readonly datacenter: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Returns a wrapper for the requesters of DNS that logs the refusals of other datacenters, since a DNS
 * answer has no room for the reason. Each datacenter gets at most one line a minute.
 */
export function refusalLog({
  datacenter: own,
  clock,
  logger,
}: RefusalLogOptions): (requester: Requester) => Requester {
  const log = createOccasionalLog({ clock, logger });
  const note = (error: unknown, datacenter: string): never => {
    if (error instanceof RequestError && error.code === 'DENIED') {
      log.warn(datacenter, 'another datacenter refuses the lookups of DNS', {
        datacenter,
        reason: error.detail,
        hint: `if it has tokens of its own, set a valid one as acl.tokens.dns_by_datacenter.${datacenter}`,
      });
    }
    throw error;
  };
  const watched = <Value>(
    answer: Promise<Value>,
    options: RequestOptions | undefined,
  ): Promise<Value> => {
    const datacenter = options?.datacenter || own;
    return datacenter === own ? answer : answer.catch((error: unknown) => note(error, datacenter));
  };
  return (requester) => ({
    read: (endpoint, request, options) =>
      watched(requester.read(endpoint, request, options), options),
    serve: (endpoint, request, options) =>
      watched(requester.serve(endpoint, request, options), options),
    write: (endpoint, request, options) => requester.write(endpoint, request, options),
  });
}

import { routeProblem } from '@konsul/federation-router/core/internal';
import type { InboundFilter } from '../../../../request/datacenter-rules.js';
import type { RequestEnvelope } from '../../../../request/envelope.js';
import { RequestError } from '../../../../request/request-error.js';
import type { RelayRefusal, Relays } from './relays.js';

export interface RefusedRelay {
  readonly refusal: RelayRefusal;
  readonly reason: string;
}

/** Refuses the calls that this datacenter must not relay, and counts those that it does relay. */
export function relayFilter(own: string, relays: Relays): InboundFilter {
  const mayRelay = (from: string, to: string): boolean => relays.mayRelay(from, to);
  return {
    checkEnvelope({ route = [] }) {
      const problem = routeProblem(route);
      if (problem === undefined) return;
      relays.noteCall('invalid');
      throw new RequestError('INVALID', `the call came by ${problem}`);
    },
    checkCall({ options }) {
      const refused = refuseRelay(own, options, mayRelay);
      if (refused !== undefined) {
        relays.noteCall(refused.refusal);
        const linkCause = refused.refusal === 'denied' ? 'relay-denied' : undefined;
        throw new RequestError('NO_PATH_TO_DATACENTER', refused.reason, { linkCause });
      }
      const { datacenter, route = [] } = options;
      if (route.length > 0 && datacenter !== '' && datacenter !== own) relays.noteCall('passed');
    },
  };
}

/**
 * Returns why a server refuses to relay a call to another datacenter, or undefined if it relays the
 * call.
 *
 * Calls from the server's own datacenter are always relayed. A call from a neighbour is relayed
 * only if `mayRelay` allows that neighbour to reach the target. Otherwise any two datacenters that
 * are linked with this one could reach each other through it. The neighbour is authenticated by its
 * certificate; the earlier datacenters in the route are merely claimed by the neighbour.
 */
export function refuseRelay(
  own: string,
  { datacenter, route = [] }: Pick<RequestEnvelope, 'datacenter' | 'route'>,
  mayRelay: (neighbour: string, datacenter: string) => boolean,
): RefusedRelay | undefined {
  const neighbour = route.at(-1);
  if (neighbour === undefined || datacenter === '' || datacenter === own) return undefined;
  const refuse = (refusal: RelayRefusal, why: string): RefusedRelay => ({
    refusal,
    reason: `No path to datacenter "${datacenter}" through "${own}": ${why}`,
  });
  if (route.includes(own)) return refuse('loop', 'the call has been here before');
  if (mayRelay(neighbour, datacenter)) return undefined;
  return refuse('denied', `it passes on no calls from "${neighbour}" to "${datacenter}"`);
}

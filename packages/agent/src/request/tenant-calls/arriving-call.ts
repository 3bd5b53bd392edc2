import type { State } from '../../store/state.js';
import { REGION_REFUSAL } from '../access-rule.js';
import type { RequestEnvelope } from '../envelope.js';
import { NOT_SERVING } from '../not-serving.js';
import { type Caller, routeTo } from '../relay-rule.js';
import { RequestError, type RequestErrorCode } from '../request-error.js';
import { isTenant } from '../tenants.js';
import { closedToTenant, TENANT_ENDPOINTS } from './grants.js';

/** The texts of these errors speak only of the request. Others may name further datacenters. */
const SHOWN_CODES: ReadonlySet<RequestErrorCode> = new Set<RequestErrorCode>([
  'INVALID',
  'DENIED',
  'NOT_FOUND',
  'TOO_LARGE',
  'RATE_LIMITED',
  'TOKEN_LIMITED',
  'NO_LEADER',
  'CANCELLED',
]);

/** The datacenter that answers calls; a client agent has no state. */
interface Receiver {
  readonly datacenter: string;
  readonly state: State | undefined;
}

/**
 * Replaces the claims in an arriving envelope by what the connection proves, and marks the call of a
 * tenant. It changes and returns `sent`.
 *
 * @throws RequestError if a tenant may not make this call.
 */
export function believedEnvelope(
  sent: RequestEnvelope,
  caller: Pick<Caller, 'peer'>,
  { datacenter: own, state }: Receiver,
): RequestEnvelope {
  const { datacenter: neighbour, nodeName = '' } = caller.peer;
  const route = routeTo(own, sent, caller);
  // A follower's verdict holds at the leader, whose state may have lost the area meanwhile.
  const passed = neighbour === own ? sent.tenant : undefined;
  const tenant = passed ?? (state && nearestTenant(route, state));
  if (tenant === undefined)
    return Object.assign(sent, { route, node: sent.node ?? nodeName, tenant });
  if (sent.datacenter !== '' && sent.datacenter !== own) {
    const text = `No path to that datacenter through "${own}": it passes on no calls of a tenant`;
    throw new RequestError('NO_PATH_TO_DATACENTER', text);
  }
  if (!TENANT_ENDPOINTS.has(sent.endpoint))
    throw closedToTenant({ tenant, hub: own }, 'this request');
  // Without a subscriber and a trace, the call takes no room in the tracker or among the spans.
  return Object.assign(sent, {
    route: neighbour.toLowerCase() === tenant ? [tenant] : route,
    node: '',
    subscriber: undefined,
    traceparent: undefined,
    tenant,
  });
}

/** The nearest one counts, because a tenant may claim that its call came from another. */
function nearestTenant(route: readonly string[], state: State): string | undefined {
  return route
    .filter((name) => isTenant(state, name))
    .at(-1)
    ?.toLowerCase();
}

/** The failure of a tenant's call, as the tenant may see it. Its code and reason stay. */
export function errorForTenant(error: unknown, own: string): RequestError {
  if (error === NOT_SERVING) return NOT_SERVING;
  const known = error instanceof RequestError ? error : new RequestError('INTERNAL', '');
  if (known.reason === 'REGION')
    return known.withDetail(`${REGION_REFUSAL}: this data stays inside its region`);
  if (SHOWN_CODES.has(known.code)) return known;
  const outcome = known.code === 'UNKNOWN_OUTCOME' ? '; a write may have taken effect' : '';
  return known.withDetail(`"${own}" could not answer, and tells tenants no cause${outcome}`);
}

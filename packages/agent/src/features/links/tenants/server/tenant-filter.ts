import { REGION_REFUSAL } from '../../../../request/access-rule.js';
import type { Answer } from '../../../../request/answer.js';
import type { Call } from '../../../../request/call.js';
import type { InboundFilter, Send } from '../../../../request/datacenter-rules.js';
import type { RequestEnvelope } from '../../../../request/envelope.js';
import { NOT_SERVING } from '../../../../request/not-serving.js';
import { RequestError, type RequestErrorCode } from '../../../../request/request-error.js';
import { WAITING_COUNT_MAX } from '../../../../request/waiting-room.js';
import type { State } from '../../../../store/state.js';
import { type Conditions, silentConditions } from '../../../../telemetry/conditions.js';
import { countTenants } from '../../areas/table.js';
import { isTenant } from '../../areas/trust.js';
import { closedToTenant, TENANT_ENDPOINTS } from './grants.js';
import { TenantRoom } from './tenant-room.js';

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

/** The most bytes in the open requests of all tenants together. */
const TENANT_BYTES_MAX = 33_554_432;

/** Marks the calls of tenants, refuses those that are closed to them, and holds each to its share. */
export class TenantFilter implements InboundFilter {
  readonly #own: string;
  readonly #holder: { readonly state: State };
  readonly #room: TenantRoom;

  constructor(
    datacenter: string,
    holder: { readonly state: State },
    waitingCountMax: number = WAITING_COUNT_MAX,
    conditions: Conditions = silentConditions,
  ) {
    this.#own = datacenter;
    this.#holder = holder;
    this.#room = new TenantRoom({
      // A quarter of the waiting room, which is half of the scheduler's queue.
      countMax: waitingCountMax / 4,
      bytesMax: TENANT_BYTES_MAX,
      tenantCount: () => countTenants(holder.state),
      conditions,
    });
  }

  checkEnvelope(envelope: RequestEnvelope, neighbour: string): void {
    const own = this.#own;
    const { route = [] } = envelope;
    // A follower's verdict holds at the leader, whose state may have lost the area meanwhile.
    const tenant = envelope.tenant ?? nearestTenant(route, this.#holder.state);
    if (tenant === undefined) return;
    if (envelope.datacenter !== '' && envelope.datacenter !== own) {
      const text = `No path to that datacenter through "${own}": it passes on no calls of a tenant`;
      throw new RequestError('NO_PATH_TO_DATACENTER', text);
    }
    if (!TENANT_ENDPOINTS.has(envelope.endpoint))
      throw closedToTenant({ tenant, hub: own }, 'this request');
    // Without a subscriber and a trace, the call takes no room in the tracker or among the spans.
    Object.assign(envelope, {
      route: neighbour.toLowerCase() === tenant ? [tenant] : route,
      node: '',
      subscriber: undefined,
      follower: undefined,
      traceparent: undefined,
      tenant,
    });
  }

  intercept(call: Call, requestBytes: number, next: Send): Promise<Answer> | undefined {
    const { tenant } = call.options;
    return tenant === undefined ? undefined : this.#answer(call, tenant, requestBytes, next);
  }

  async #answer(call: Call, tenant: string, requestBytes: number, next: Send): Promise<Answer> {
    const leave = this.#room.enter(tenant, requestBytes);
    try {
      return await next(call);
    } catch (error) {
      throw errorForTenant(error, this.#own);
    } finally {
      leave();
    }
  }
}

/** The nearest one counts, because a tenant may claim that its call came from another. */
function nearestTenant(route: readonly string[], state: State): string | undefined {
  return route
    .filter((name) => isTenant(state, name))
    .at(-1)
    ?.toLowerCase();
}

/** The failure of a tenant's call, as the tenant may see it. Its code and reason stay. */
function errorForTenant(error: unknown, own: string): RequestError {
  if (error === NOT_SERVING) return NOT_SERVING;
  const known = error instanceof RequestError ? error : new RequestError('INTERNAL', '');
  if (known.reason === 'REGION')
    return known.withDetail(`${REGION_REFUSAL}: this data stays inside its region`);
  if (SHOWN_CODES.has(known.code)) return known;
  const outcome = known.code === 'UNKNOWN_OUTCOME' ? '; a write may have taken effect' : '';
  return known.withDetail(`"${own}" could not answer, and tells tenants no cause${outcome}`);
}

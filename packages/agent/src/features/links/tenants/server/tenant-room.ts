import { RequestError } from '../../../../request/request-error.js';
import type { Conditions } from '../../../../telemetry/conditions.js';

/** With fewer tenants, each gets no more than with this many. */
const SHARE_COUNT_MIN = 2;

/** One tenant's part of a limit for all tenants. The parts are fixed, so none can use up another's. */
export function tenantShare(tenantCount: number): number {
  return 1 / Math.max(SHARE_COUNT_MIN, tenantCount);
}

/** The limits for all tenants together. */
export interface TenantRoomOptions {
  readonly countMax: number;
  readonly bytesMax: number;
  readonly tenantCount: () => number;
  readonly conditions: Conditions;
}

/** Limits the open calls of each tenant, however many servers, tokens and connections it uses. */
export class TenantRoom {
  readonly #options: TenantRoomOptions;
  readonly #open = new Map<string, { count: number; bytes: number }>();

  constructor(options: TenantRoomOptions) {
    this.#options = options;
  }

  /**
   * Counts a call with a request of this size. A tenant without open calls is never refused.
   *
   * @returns a function that ends the count.
   * @throws RequestError RATE_LIMITED
   */
  enter(tenant: string, bytes: number): () => void {
    const { countMax, bytesMax, tenantCount, conditions } = this.#options;
    const share = tenantShare(tenantCount());
    const open = this.#open.get(tenant) ?? { count: 0, bytes: 0 };
    const isFull = open.count + 1 > countMax * share || open.bytes + bytes > bytesMax * share;
    if (isFull && open.count > 0)
      throw overShare(tenant, `${open.count} open calls with ${open.bytes} bytes`, conditions);
    open.count += 1;
    open.bytes += bytes;
    this.#open.set(tenant, open);
    return () => {
      open.count -= 1;
      open.bytes -= bytes;
      if (open.count === 0) this.#open.delete(tenant);
    };
  }
}

/** Tells the operator of a tenant that has reached its share of a server. */
export function reportOverShare(tenant: string, load: string, conditions: Conditions): void {
  conditions.raise('tenant-throttled', { subject: tenant, evidence: `it has ${load}` });
}

/** Like {@link reportOverShare}. @returns the error for the tenant. */
export function overShare(tenant: string, load: string, conditions: Conditions): RequestError {
  reportOverShare(tenant, load, conditions);
  const text = `the tenant "${tenant}" has ${load} at this server, which is its share; try again later, or send fewer at a time`;
  return new RequestError('RATE_LIMITED', text, { reason: 'OVERLOADED' });
}

import type { Clock, Logger, Metrics } from '@konsul/runtime';
import { createLiveBucket, type Rate } from '../../../../kit/live-bucket.js';
import { type Endpoint, isWrite } from '../../../../request/endpoint.js';
import { leaderOverloaded, RequestError } from '../../../../request/request-error.js';
import { type Conditions, silentConditions } from '../../../../telemetry/conditions.js';
import { reportOverShare, tenantShare } from '../../../links/tenants/server/tenant-room.js';

/** The request rates that a server accepts, per second; -1 means no limit. */
export interface RequestRates {
  readonly mode: 'disabled' | 'permissive' | 'enforcing';
  readonly readRate: number;
  readonly writeRate: number;
}

export interface RequestLimitOptions {
  /** Read for every request, since a reload may change the limits. */
  readonly limits: () => RequestRates;
  /**
   * Whether this server is the leader. If it is, the error for a refused write does not suggest
   * another server.
   */
  readonly isLeader: () => boolean;
  /** Default: none. */
  readonly tenantCount?: () => number;
  readonly conditions?: Conditions;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Largest burst of requests, as a multiple of the rate. Source: Consul's `request_limits`. */
const BURST_FACTOR = 10;
/** The part of each rate that all tenants together may use. */
const TENANTS_PART = 0.5;
/** Bounds the memory for tenants that have gone. */
const TENANT_COUNT_MAX = 4096;

/**
 * Endpoints that are never refused: operators need them to see the state of a cluster, and to
 * repair it.
 */
const EXEMPT = /^(Status|Operator)\./;

/**
 * Limits the rate of the requests that reach this server, including those that other servers
 * forward, except for the endpoints in `EXEMPT`. Each urgent endpoint is counted by itself, so that
 * no flood of other requests ends a session or holds back a health update. A tenant's request must
 * first fit that tenant's part of the rate.
 *
 * @returns a function that counts one request against the limit. Above the limit, it throws
 * RequestError `RATE_LIMITED` in the mode `enforcing`; in the mode `permissive` it only increments
 * the metric `rpc.rate_limit.exceeded`.
 */
export function createRequestLimits(
  options: RequestLimitOptions,
): (endpoint: Endpoint, tenant?: string) => void {
  const { limits, isLeader, tenantCount = () => 0, clock, logger, metrics } = options;
  const { conditions = silentConditions } = options;
  const bucketsOf = (rateOf: () => number): ((endpoint: Endpoint, tenant?: string) => boolean) => {
    const takeAny = createBuckets(
      () => ({ perSecond: rateOf(), burst: rateOf() * BURST_FACTOR }),
      clock,
    );
    const takeOwn = createTenantBuckets(
      () => rateOf() * TENANTS_PART * tenantShare(tenantCount()),
      clock,
    );
    return (endpoint, tenant) => {
      if (tenant === undefined || takeOwn(tenant)) return takeAny(endpoint);
      if (limits().mode === 'enforcing')
        reportOverShare(tenant, 'used its part of limits.request_limits', conditions);
      return false;
    };
  };
  const take = {
    read: bucketsOf(() => limits().readRate),
    write: bucketsOf(() => limits().writeRate),
  };
  return (endpoint, tenant) => {
    const { name } = endpoint;
    const { mode } = limits();
    if (mode === 'disabled' || EXEMPT.test(name)) return;
    const access = isWrite(endpoint) ? 'write' : 'read';
    if (take[access](endpoint, tenant)) return;
    metrics.increment('rpc.rate_limit.exceeded', 1, {
      limit_type: `global/${access}`,
      op: name,
      mode,
    });
    logger.debug('RPC exceeded allowed rate limit', { op: name, mode });
    if (mode === 'permissive') return;
    if (access === 'write' && isLeader()) throw leaderOverloaded();
    const text = 'rate limit exceeded, try again later or against a different server';
    throw new RequestError('RATE_LIMITED', text);
  };
}

function createTenantBuckets(rateOf: () => number, clock: Clock): (tenant: string) => boolean {
  const buckets = new Map<string, () => boolean>();
  const rate = (): Rate => ({ perSecond: rateOf(), burst: Math.ceil(rateOf() * BURST_FACTOR) });
  return (tenant) => {
    if (buckets.size >= TENANT_COUNT_MAX) buckets.clear();
    const take = buckets.get(tenant) ?? createLiveBucket(rate, clock);
    buckets.set(tenant, take);
    return take();
  };
}

/**
 * Makes a rate limiter with one bucket for each urgent endpoint, and one for all others.
 *
 * @returns a function that counts one request, and returns false if it is above the rate.
 */
export function createBuckets(rateOf: () => Rate, clock: Clock): (endpoint: Endpoint) => boolean {
  const ordinary = createLiveBucket(rateOf, clock);
  const urgent = new Map<string, () => boolean>();
  return ({ name, isUrgent }) => {
    if (isUrgent !== true) return ordinary();
    const take = urgent.get(name) ?? createLiveBucket(rateOf, clock);
    urgent.set(name, take);
    return take();
  };
}

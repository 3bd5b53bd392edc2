// Translates how the calls to a target are spread and limited.
import type {
  BalancingPlan,
  EjectionPlan,
  HashKey,
  ListeningUpstream,
  SharePlan,
} from '@konsul/mesh/core/internal';
import type { Message } from './envoy-fields.js';
import { breakersOf } from './envoy-parts.js';

const POLICIES = { round_robin: 0, least_request: 1, ring_hash: 2, random: 3, maglev: 5 };
/** Consul's limits. Below ten instances, Envoy then ejects none. */
const CAUTIOUS = { failureCount: 5, ejectedPercentMax: 10 };
const EAGER = { failureCount: 2, ejectedPercentMax: 100 };
const EJECTION_MS = 5000;
const EJECTION_MS_MAX = 30_000;

export function tunedCluster(
  { limits, ejection, protocol, routes }: ListeningUpstream,
  balancing: BalancingPlan | undefined,
): Message<'Cluster'> {
  const { policy = 'least_request', choiceCount, ringSizeMin, ringSizeMax } = balancing ?? {};
  const hasTimeouts = protocol !== 'tcp' && routes.some(({ requestTimeoutMs }) => requestTimeoutMs);
  return {
    lbPolicy: POLICIES[policy],
    ...(policy === 'least_request' && { leastRequestLbConfig: { choiceCount } }),
    ...(policy === 'ring_hash' && {
      ringHashLbConfig: { minimumRingSize: ringSizeMin, maximumRingSize: ringSizeMax },
    }),
    circuitBreakers: breakersOf(limits),
    outlierDetection: outliersOf(ejection, hasTimeouts ? CAUTIOUS : EAGER),
  };
}

/** Envoy hashes by route and not by cluster, so the first target with keys speaks for its route. */
export function hashKeysOf(shares: readonly SharePlan[]): readonly HashKey[] {
  const all = shares.flatMap(({ targets }) => targets.map(({ balancing }) => balancing?.hashKeys));
  return all.find((keys) => keys?.length) ?? [];
}

export function hashPolicyOf({
  type,
  name,
  isTerminal,
  cookieTtlMs,
  cookiePath,
}: HashKey): Message<'Hash'> {
  const sources = {
    header: { header: { headerName: name } },
    cookie: { cookie: { name, ttl: cookieTtlMs, path: cookiePath } },
    query_parameter: { queryParameter: { name } },
    source_ip: { connectionProperties: { sourceIp: true } },
  };
  return { ...sources[type], terminal: isTerminal };
}

/**
 * Failed connections eject an instance, or a dead one would keep its calls until its check fails.
 * Its answers count only with a passive health check. Envoy counts a request that times out as a
 * failed connection, so an upstream with timeouts needs cautious `defaults`.
 */
function outliersOf(check: EjectionPlan | undefined, defaults: typeof EAGER): Message<'Outliers'> {
  const baseEjectionTime = check?.ejectionMs ?? EJECTION_MS;
  return {
    splitExternalLocalOriginErrors: true,
    consecutiveLocalOriginFailure: check?.failureCount ?? defaults.failureCount,
    consecutive_5xx: check?.failureCount,
    enforcingConsecutive_5xx: check === undefined ? 0 : check.enforcedPercent,
    consecutiveGatewayFailure: check?.gatewayFailureCount,
    enforcingConsecutiveGatewayFailure: check?.gatewayEnforcedPercent,
    enforcingSuccessRate: 0,
    enforcingLocalOriginSuccessRate: 0,
    interval: check?.intervalMs ?? 1000,
    baseEjectionTime,
    maxEjectionTime: Math.max(baseEjectionTime, EJECTION_MS_MAX),
    maxEjectionPercent: check?.ejectedPercentMax ?? (check ? 100 : defaults.ejectedPercentMax),
  };
}

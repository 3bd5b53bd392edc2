// Reads the settings with which Envoy spreads and limits calls. Source: Consul's config entries.
import { durationMs, firstPositive, itemsOf, wholeCount } from './config-lookup.js';
import type {
  BalancingPlan,
  EjectionPlan,
  HashKey,
  LimitsPlan,
  UpstreamTuning,
} from './mesh-plan.js';

const POLICIES = ['round_robin', 'least_request', 'ring_hash', 'random', 'maglev'] as const;
const HASHED_FIELDS = ['header', 'cookie', 'query_parameter'] as const;

/** @param layers - the `Config` of a registered upstream, and defaults. The first that has a block wins. */
export function tuningOf(layers: readonly unknown[]): UpstreamTuning {
  const first = (name: string): unknown =>
    layers.map((layer) => fieldOf(layer, name)).find(Boolean);
  const [limits, check] = [first('Limits'), first('PassiveHealthCheck')];
  return {
    ...(limits !== undefined && { limits: limitsOf(limits) }),
    ...(check !== undefined && { ejection: ejectionOf(check) }),
  };
}

/** Reads the `LoadBalancer` of a resolver. Undefined without a known policy. */
export function balancingOf(stored: unknown): BalancingPlan | undefined {
  const policy = POLICIES.find((one) => one === String(fieldOf(stored, 'Policy')).toLowerCase());
  if (policy === undefined) return undefined;
  const ring = fieldOf(stored, 'RingHashConfig');
  return {
    policy,
    hashKeys: itemsOf(fieldOf(stored, 'HashPolicies') as unknown[]).flatMap(hashKeyOf),
    choiceCount: countOf(fieldOf(stored, 'LeastRequestConfig'), 'ChoiceCount'),
    ringSizeMin: countOf(ring, 'MinimumRingSize'),
    ringSizeMax: countOf(ring, 'MaximumRingSize'),
  };
}

function hashKeyOf(stored: unknown): readonly HashKey[] {
  const field = HASHED_FIELDS.find((one) => one === String(fieldOf(stored, 'Field')).toLowerCase());
  const type = fieldOf(stored, 'SourceIP') === true ? 'source_ip' : field;
  if (type === undefined) return [];
  const cookie = fieldOf(stored, 'CookieConfig');
  const key: HashKey = {
    type,
    name: String(fieldOf(stored, 'FieldValue') ?? ''),
    isTerminal: fieldOf(stored, 'Terminal') === true,
    cookieTtlMs: fieldOf(cookie, 'Session') === true ? 0 : timeOf(cookie, 'TTL'),
    cookiePath: String(fieldOf(cookie, 'Path') ?? ''),
  };
  return [key];
}

function limitsOf(stored: unknown): LimitsPlan {
  return {
    connectionCount: countOf(stored, 'MaxConnections'),
    pendingCount: countOf(stored, 'MaxPendingRequests'),
    requestCount: countOf(stored, 'MaxConcurrentRequests'),
  };
}

function ejectionOf(stored: unknown): EjectionPlan {
  const percentOf = (name: string): number | undefined => {
    const percent = Number(fieldOf(stored, name) ?? Number.NaN);
    return percent >= 0 ? Math.min(percent, 100) : undefined;
  };
  return {
    failureCount: countOf(stored, 'MaxFailures') ?? countOf(stored, 'Consecutive5xx'),
    enforcedPercent: percentOf('EnforcingConsecutive5xx'),
    gatewayFailureCount: countOf(stored, 'ConsecutiveGatewayFailure'),
    gatewayEnforcedPercent: percentOf('EnforcingConsecutiveGatewayFailure'),
    ejectedPercentMax: percentOf('MaxEjectionPercent'),
    intervalMs: timeOf(stored, 'Interval'),
    ejectionMs: timeOf(stored, 'BaseEjectionTime'),
  };
}

/** Registrations spell a key `max_failures`, and their files may wrap a block in a list. */
function fieldOf(block: unknown, name: string): unknown {
  const entries = [block ?? {}].flat().flatMap((one) => Object.entries(one ?? {}));
  const wanted = name.toLowerCase();
  return (
    entries.find(([key]) => key.replaceAll('_', '').toLowerCase() === wanted)?.[1] ?? undefined
  );
}

function countOf(block: unknown, name: string): number | undefined {
  return wholeCount(fieldOf(block, name));
}

/** A number counts nanoseconds, as Go writes a duration in JSON. */
function timeOf(block: unknown, name: string): number | undefined {
  const value = fieldOf(block, name);
  return typeof value === 'number' ? firstPositive(value / 1e6) : durationMs(value);
}

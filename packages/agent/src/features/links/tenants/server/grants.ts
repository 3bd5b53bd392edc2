import type { ResponseErrorCode } from '@konsul/client/api';
import type { AclDemand } from '../../../../request/access-rule.js';
import type { Call } from '../../../../request/call.js';
import type { CallRule } from '../../../../request/call-rule.js';
import { RequestError } from '../../../../request/request-error.js';
import type { State } from '../../../../store/state.js';

/**
 * The endpoints that a tenant may call, under the rights of its token. All others are closed to it.
 * An endpoint belongs here only if it names no other datacenter, and makes the hub call none.
 */
export const TENANT_ENDPOINTS: ReadonlySet<string> = new Set([
  'Catalog.FilterServices',
  'Catalog.ListNodes',
  'Catalog.ListServices',
  'Catalog.NodeServices',
  'Catalog.ServiceNodes',
  'Health.ChecksInState',
  'Health.NodeChecks',
  'Health.ServiceChecks',
  'Health.ServiceNodes',
  'KVS.Apply',
  'KVS.Get',
  'KVS.List',
  'KVS.ListKeys',
  'PreparedQuery.Execute',
  'PreparedQuery.Instances',
  // Needs no token: a tenant's servers choose among the hub's servers by it.
  'Status.Ping',
]);

interface Tenancy {
  readonly tenant: string;
  readonly hub: string;
}

/** The error for a request that a tenant may not make with any token. */
export function closedToTenant(pair: Tenancy, subject: string): RequestError {
  return refusal(pair, `${subject} is closed to tenants`, 'CLOSED_TO_TENANTS');
}

/**
 * Judges a tenant's call to one of {@link TENANT_ENDPOINTS}, before the endpoint's own rule does. From
 * there on the call is like any other, but its rights are untrusted.
 */
export function grantRule(hub: string, holder: { readonly state: State }): CallRule {
  return {
    restrict(call, may) {
      const { tenant } = call.options;
      if (tenant === undefined) return may;
      const pair = { tenant, hub };
      // The rights of callers without a token are meant for this datacenter's own machines.
      if (may.bearer === undefined || may.bearer.isAnonymous)
        throw refusal(pair, `needs a token that "${hub}" has issued`);
      if (needsPrimary(call, holder.state))
        throw closedToTenant(pair, 'a write, lock or consistent read of global data');
      if (usesSession(call)) throw closedToTenant(pair, 'a lock');
      return Object.assign((demand: AclDemand) => may(demand), may, { isUntrusted: true });
    },
    wrapRead(endpoint, call, judge) {
      if (call.options.tenant === undefined) return endpoint;
      return endpoint.confine?.(call.request, () => judge(call)) ?? endpoint;
    },
  };
}

/** Sessions belong to this datacenter's own machines, even if a tenant knows the id of one. */
function usesSession({ endpoint, request }: Call): boolean {
  if (endpoint.name !== 'KVS.Apply') return false;
  const { type } = request as { readonly type: string };
  return type === 'kv-acquire' || type === 'kv-release';
}

function needsPrimary({ endpoint, request, options }: Call, state: State): boolean {
  if (endpoint.kind === 'read')
    return options.consistency === 'consistent' && endpoint.readsGlobal?.(request) === true;
  if (endpoint.kind !== 'write' || endpoint.global === undefined) return false;
  const { global: rule } = endpoint;
  return rule.isGlobal?.(request, state) !== false || rule.isAboutLock?.(request) === true;
}

function refusal(
  { tenant, hub }: Tenancy,
  why: string,
  reason: ResponseErrorCode = 'DENIED',
): RequestError {
  return new RequestError(
    'DENIED',
    `Permission denied: "${tenant}" is a tenant of "${hub}", and ${why}`,
    { reason },
  );
}

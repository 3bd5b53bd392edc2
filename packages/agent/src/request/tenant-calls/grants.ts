import type { State } from '../../store/state.js';
import type { AclPermissions } from '../access-rule.js';
import type { Call } from '../call.js';
import { RequestError } from '../request-error.js';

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

/** The error for a request that a tenant may not make with any token. */
export function closedToTenant(tenant: string, subject: string): RequestError {
  return refusal(tenant, `${subject} is closed to tenants`);
}

/**
 * Judges a tenant's call to one of {@link TENANT_ENDPOINTS}, before the endpoint's own rule does.
 *
 * @throws RequestError DENIED
 */
export function requireGrant(call: Call, state: State, { bearer }: AclPermissions): void {
  const { tenant } = call.options;
  if (tenant === undefined) return;
  // The rights of callers without a token are meant for this datacenter's own machines.
  if (bearer === undefined || bearer.isAnonymous)
    throw refusal(tenant, 'it needs a token that this datacenter has issued');
  if (needsPrimary(call, state))
    throw closedToTenant(tenant, 'a write, lock or consistent read of global data');
}

function needsPrimary({ endpoint, request, options }: Call, state: State): boolean {
  if (endpoint.kind === 'read')
    return options.consistency === 'consistent' && endpoint.readsGlobal?.(request) === true;
  if (endpoint.kind !== 'write' || endpoint.global === undefined) return false;
  const { global: rule } = endpoint;
  return rule.isGlobal?.(request, state) !== false || rule.isAboutLock?.(request) === true;
}

function refusal(tenant: string, why: string): RequestError {
  return new RequestError('DENIED', `Permission denied: "${tenant}" is a tenant here, and ${why}`);
}

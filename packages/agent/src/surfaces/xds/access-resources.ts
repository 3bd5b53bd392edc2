// Translates access rules. They travel outside the listener, so that no other change delays them.
// Rules for HTTP are in the routes, and so apply to the next request of an open connection. Rules
// for TCP are in the handshake: a filter would decide only at the caller's first byte, after the
// caller has read the service's greeting.
import {
  type AccessPlan,
  type CallerGroup,
  type CertificatePlan,
  callerGroupsOf,
  type RequestCondition,
  requestConditionsOf,
} from '@konsul/mesh/core/internal';
import type { Message } from './envoy-fields.js';
import { plugin, SECRETS, textMatch, uriMatch, valueMatch, virtualHostOf } from './envoy-parts.js';
import type { Resource } from './resource.js';
import { anyOf, resourceOf } from './xds-wire.js';

/** The name of the routes for inbound requests. */
export const PUBLIC_ROUTES = 'public_listener';
/** The name of the cluster of the service itself. */
export const LOCAL_APP = 'local_app';
/** Denies every request for which a route has no rules. */
export const ACCESS_FILTER: Message<'Filter'> = plugin('Rbac', { rules: {} });

/** No certificate has this hash. An empty list of names would admit everybody. */
const NOBODY: Message<'Trust'> = { verifyCertificateHash: '0'.repeat(64) };
const CLOSED_SECRET = resourceOf('Secret', SECRETS.callers, { validationContext: NOBODY });
const CLOSED_ROUTES = resourceOf(
  'Routes',
  PUBLIC_ROUTES,
  virtualHostOf([{ match: { prefix: '' }, route: { cluster: LOCAL_APP } }]),
);
/** ASCII without a comma. An expression sees the lines of a repeated header joined by commas. */
const SIMPLE_VALUE = '^[\\t -+\\--~]*$';
const HEADERS: Message<'Expr'> = {
  selectExpr: { operand: { identExpr: { name: 'request' } }, field: 'headers' },
};

/** The resources that admit nobody. */
export const CLOSED_RESOURCES: readonly Resource[] = [CLOSED_SECRET, CLOSED_ROUTES];

export type Authorities = Pick<CertificatePlan, 'trustDomain' | 'rootPems'>;

export function trustOf({ rootPems }: Authorities): Message<'Trust'> {
  return { trustedCa: { inlineString: rootPems.join('\n') } };
}

/**
 * Takes the place of the roots, so that the proxy can open no connection to another service. Envoy
 * refuses a check of names without a CA, so the roots stay in it.
 */
export function closedRoots(authorities: Authorities): Resource {
  const validationContext = { ...trustOf(authorities), ...NOBODY };
  return resourceOf('Secret', SECRETS.roots, { validationContext });
}

/** The rules for both protocols, so that a listener which still has the former one obeys them, too. */
export function accessResources(
  access: AccessPlan,
  authorities: Authorities,
  requestTimeoutMs: number | undefined,
): readonly Resource[] {
  const groups = callerGroupsOf(access, authorities.trustDomain);
  const names = groups.flatMap(({ pattern, decision }) =>
    decision === true ? uriMatch(textMatch('regex', pattern)) : [],
  );
  const validationContext =
    names.length === 0 ? NOBODY : { ...trustOf(authorities), matchTypedSubjectAltNames: names };
  const value = anyOf('RouteRbac', { rbac: { rules: { policies: groups.flatMap(policiesOf) } } });
  const route = {
    match: { prefix: '' },
    route: { cluster: LOCAL_APP, timeout: requestTimeoutMs ?? 0 },
    typedPerFilterConfig: { key: ACCESS_FILTER.name, value },
  };
  return [
    withFallback(resourceOf('Secret', SECRETS.callers, { validationContext }), CLOSED_SECRET),
    withFallback(resourceOf('Routes', PUBLIC_ROUTES, virtualHostOf([route])), CLOSED_ROUTES),
  ];
}

function withFallback(resource: Resource, closed: Resource): Resource {
  return { ...resource, fallback: { ...closed, isFallback: true } };
}

/** A request passes if any policy allows it. */
function policiesOf(
  { pattern, decision }: CallerGroup,
  at: number,
): readonly Message<'PolicyEntry'>[] {
  const principals = { authenticated: { principalName: textMatch('regex', pattern) } };
  const policy = (key: string, allowed: RequestCondition, condition?: Message<'Expr'>) => ({
    key,
    value: { principals, permissions: permissionOf(allowed), condition },
  });
  const key = `intentions-${at}`;
  if (decision === true) return [policy(key, true)];
  const { headers, ifSimple, otherwise } = requestConditionsOf(decision);
  if (headers.length === 0) return [policy(key, ifSimple)];
  return [policy(key, otherwise), policy(`${key}-simple`, ifSimple, areSimple(headers))];
}

/**
 * Tests that each header is simple or missing. Only an expression in CEL can tell, since Envoy's
 * other matchers take the lines of a repeated header one by one.
 */
function areSimple(headers: readonly string[]): Message<'Expr'> {
  const call = (name: string, ...args: Message<'Expr'>[]): Message<'Expr'> => ({
    callExpr: { function: name, args },
  });
  if (headers.length > 1) {
    // Halves keep the nesting within the limit of protobuf.
    const half = headers.length >> 1;
    return call('_&&_', areSimple(headers.slice(0, half)), areSimple(headers.slice(half)));
  }
  const name = { constExpr: { stringValue: headers[0] } };
  const isSimple = call('matches', call('_[_]', HEADERS, name), {
    constExpr: { stringValue: SIMPLE_VALUE },
  });
  return call('_||_', call('!_', call('@in', name, HEADERS)), isSimple);
}

function permissionOf(condition: RequestCondition): Message<'Permission'> {
  if (typeof condition === 'boolean') return condition ? { any: true } : { notRule: { any: true } };
  if ('not' in condition) return { notRule: permissionOf(condition.not) };
  if ('all' in condition) return { andRules: { rules: condition.all.map(permissionOf) } };
  if ('any' in condition) return { orRules: { rules: condition.any.map(permissionOf) } };
  if ('path' in condition) return { urlPath: { path: textMatch('regex', condition.path) } };
  const { header: name, type, text, ignoresCase } = condition;
  return { header: { name, ...valueMatch(type, text, ignoresCase) } };
}

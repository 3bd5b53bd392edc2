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
} from '@konsul/mesh/core';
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
/** ASCII without a comma. The lines of a repeated header reach a route joined by commas. */
const SIMPLE_VALUE = '[\\t -+\\--~]*';

/** The resources that admit nobody. */
export const CLOSED_RESOURCES: readonly Resource[] = [CLOSED_SECRET, CLOSED_ROUTES];

export type Authorities = Pick<CertificatePlan, 'trustDomain' | 'rootPems'>;

export function trustOf({ rootPems }: Authorities): Message<'Trust'> {
  return { trustedCa: { inlineString: rootPems.join('\n') } };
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
  const routes = routesOf(groups, { cluster: LOCAL_APP, timeout: requestTimeoutMs ?? 0 });
  return [
    withFallback(resourceOf('Secret', SECRETS.callers, { validationContext }), CLOSED_SECRET),
    withFallback(resourceOf('Routes', PUBLIC_ROUTES, virtualHostOf(routes)), CLOSED_ROUTES),
  ];
}

function withFallback(resource: Resource, closed: Resource): Resource {
  return { ...resource, fallback: { ...closed, isFallback: true } };
}

function routesOf(
  groups: readonly CallerGroup[],
  route: Message<'Action'>,
): readonly Message<'Route'>[] {
  const ruled = groups.map(({ pattern, decision }) => ({
    pattern,
    ...(decision === true
      ? { headers: [], ifSimple: true, otherwise: true }
      : requestConditionsOf(decision)),
  }));
  const routeWith = (
    field: 'ifSimple' | 'otherwise',
    headers: readonly Message<'Header'>[],
  ): Message<'Route'> => {
    const policies = ruled.map((group, at) => ({
      key: `intentions-${at}`,
      value: {
        principals: { authenticated: { principalName: textMatch('regex', group.pattern) } },
        permissions: permissionOf(group[field]),
      },
    }));
    const value = anyOf('RouteRbac', { rbac: { rules: { policies } } });
    return {
      match: { prefix: '', headers },
      route,
      typedPerFilterConfig: { key: ACCESS_FILTER.name, value },
    };
  };
  const areSimple = [...new Set(ruled.flatMap(({ headers }) => headers))].map((name) => ({
    ...{ name, treatMissingHeaderAsEmpty: true },
    ...valueMatch('regex', SIMPLE_VALUE),
  }));
  const simple = routeWith('ifSimple', areSimple);
  return areSimple.length === 0 ? [simple] : [simple, routeWith('otherwise', [])];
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

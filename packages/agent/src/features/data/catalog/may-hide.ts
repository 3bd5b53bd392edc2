// When a tenant is told of hidden items in the catalogue. A token that can see nothing of what it asks
// for is always told. Any other is told the truth, unless the request holds a guess.

import type { NameRequest } from '../../../kit/plain-codecs.js';
import type { AclPermissions } from '../../../request/access-rule.js';
import type { TenantReport } from '../../../request/endpoint.js';
import type { NodesRequest, ServiceRequest } from './messages.js';

const NODE_ID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;

/** For nodes and their checks. `?filter=` is no guess here, since it is applied after the rights. */
export function nodesReport(
  { nodeMeta }: Pick<NodesRequest, 'nodeMeta'>,
  may: AclPermissions,
): TenantReport {
  return Object.keys(nodeMeta).length === 0 ? 'if-found' : guessReport(may);
}

export function servicesReport(request: NodesRequest, may: AclPermissions): TenantReport {
  if (!readsAny('service', may)) return 'always';
  return request.filter ? guessReport(may) : nodesReport(request, may);
}

/** @param guesses - the values by which the request selects instances, apart from `nodeMeta`. */
export function instancesReport(
  request: Pick<ServiceRequest, 'service' | 'nodeMeta'>,
  guesses: readonly string[],
  may: AclPermissions,
): TenantReport {
  const byName = nameReport('service', request.service, may);
  if (byName !== 'if-found') return byName;
  return guesses.length > 0 ? guessReport(may) : nodesReport(request, may);
}

export function namedNodeReport({ name }: NameRequest, may: AclPermissions): TenantReport {
  // Rights go by names, so they do not tell whether the node with an id is hidden.
  if (NODE_ID.test(name) && !may({ resource: 'node', name: '', access: 'read', isPrefix: true }))
    return guessReport(may);
  return nameReport('node', name, may);
}

function guessReport(may: AclPermissions): TenantReport {
  return readsAny('node', may) ? 'never' : 'always';
}

function readsAny(resource: 'node' | 'service', may: AclPermissions): boolean {
  return may({ resource, name: '', access: 'read', isAny: true });
}

/** Lookups ignore the letter case, and rights do not, so other capitals may be a guess at a denied name. */
function nameReport(
  resource: 'node' | 'service',
  asked: string,
  may: AclPermissions,
): TenantReport {
  const reads = (name: string): boolean => may({ resource, name, access: 'read' });
  if (reads(asked.toLowerCase())) return 'if-found';
  return reads(asked) ? guessReport(may) : 'always';
}

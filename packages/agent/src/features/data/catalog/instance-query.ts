import type { AclPermissions } from '../../../request/access-rule.js';
import type { ServiceRequest } from './messages.js';
import type { CatalogNode, TextMap } from './model.js';
import type { ServiceInstance, ServiceQuery } from './services.js';

/** Makes a filter for nodes whose metadata contains all pairs of `wanted`; undefined if `wanted` is empty. */
export function nodeMetaFilter(wanted: TextMap): ((node: CatalogNode) => boolean) | undefined {
  const pairs = Object.entries(wanted);
  if (pairs.length === 0) return undefined;
  return ({ meta }) =>
    pairs.every(([name, value]) => Object.hasOwn(meta, name) && meta[name] === value);
}

/**
 * Converts a request into the query that selects its instances. The request's sort order is not
 * part of the query.
 */
export function serviceQueryOf({
  service,
  tags = [],
  nodeMeta,
}: Pick<ServiceRequest, 'service' | 'nodeMeta'> & Partial<ServiceRequest>): ServiceQuery {
  const nodeFilter = nodeMetaFilter(nodeMeta);
  return { service, tags, ...(nodeFilter === undefined ? {} : { nodeFilter }) };
}

/** Whether the caller may read both the node and the service of an instance. */
export function isVisibleInstance(
  { node, service }: ServiceInstance,
  may: AclPermissions,
): boolean {
  return (
    may({ resource: 'node', name: node.node, access: 'read' }) &&
    may({ resource: 'service', name: service.service, access: 'read' })
  );
}

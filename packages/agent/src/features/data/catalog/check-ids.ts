/**
 * Id of the check that puts a node into maintenance. The check is critical, so service discovery
 * returns none of this node's services.
 */
export const NODE_MAINTENANCE_CHECK_ID = '_node_maintenance';
export const SERVICE_MAINTENANCE_PREFIX = '_service_maintenance:';

/**
 * The ids of the checks of a service.
 *
 * Source: Consul HTTP API, service registration: `service:<id>` for a check without an id, numbered
 * from 1 if there are several.
 */
export function checkIdsOfService(
  serviceId: string,
  checks: readonly { readonly id?: string }[],
): readonly string[] {
  return checks.map(
    ({ id }, at) => id || `service:${serviceId}${checks.length > 1 ? `:${at + 1}` : ''}`,
  );
}

import type { LocalServices } from '../features/data/catalog/local-services.js';
import type { LocalServicesRuntime } from './local-services-options.js';

/**
 * Wraps the services and checks of this machine for callers of the API. The promise of a change
 * resolves once the catalogue has the change, so that the caller finds the service or check there
 * at once. If the update fails or is slow, for example without a leader, it resolves anyway, and
 * the catalogue gets the change later.
 *
 * Source: Consul's agent, which updates the catalogue before it answers.
 */
export function createSyncedServices(local: LocalServicesRuntime): LocalServices {
  const synced = async (change: Promise<void>): Promise<void> => {
    await change;
    await local.synced();
  };
  return {
    services: () => local.services(),
    checks: () => local.checks(),
    checksOf: (serviceId) => local.checksOf(serviceId),
    onChange: (listener) => local.onChange(listener),
    registerService: (registration) => synced(local.registerService(registration)),
    deregisterService: (id) => synced(local.deregisterService(id)),
    setServiceMaintenance: (id, request) => synced(local.setServiceMaintenance(id, request)),
    setNodeMaintenance: (request) => synced(local.setNodeMaintenance(request)),
    registerCheck: (check, token) => synced(local.registerCheck(check, token)),
    deregisterCheck: (id) => synced(local.deregisterCheck(id)),
    async updateTtl(id, report) {
      await local.updateTtl(id, report);
      // Most heartbeats change nothing, and must not wait for the changes of others.
      if (!local.isCheckSynced(id)) await local.synced();
    },
  };
}

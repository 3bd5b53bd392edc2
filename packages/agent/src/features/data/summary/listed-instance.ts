import { emptyCheckProbe } from '../catalog/check-probe.js';
import type { HealthCheck } from '../catalog/model.js';
import type { ServiceHealth } from '../catalog/service-health.js';
import type { ListedInstance } from './service-summary.js';

/**
 * Converts an instance from another datacenter's summary into the catalogue's form. The summary has
 * no individual checks, so one synthetic check represents them all.
 */
export function healthOfListed(
  { node, service, hasWarning }: ListedInstance,
  datacenter: string,
): ServiceHealth {
  const check: HealthCheck = {
    node: node.node,
    checkId: 'summary',
    name: `Health in ${datacenter}`,
    status: hasWarning ? 'warning' : 'passing',
    notes: '',
    output: '',
    serviceId: service.id,
    type: '',
    interval: '',
    timeout: '',
    exposedPort: 0,
    probe: emptyCheckProbe,
    serviceName: service.service,
    serviceTags: service.tags,
    createIndex: 0,
    modifyIndex: 0,
  };
  return {
    node: { ...node, datacenter },
    service: { ...service, node: node.node },
    checks: [check],
  };
}

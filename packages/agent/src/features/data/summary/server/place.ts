import { AGENTLESS_META } from '../../catalog/agentless-nodes.js';
import { emptyCheckProbe } from '../../catalog/check-probe.js';
import { isExpiryHeld, withHeldNote } from '../../catalog/held-expiry.js';
import type { CoveredDatacenter } from '../../catalog/lookup-messages.js';
import type { FailoverTarget, HealthCheck } from '../../catalog/model.js';
import { type ServiceHealth, worstOf } from '../../catalog/service-health.js';
import type { ListedInstance } from '../service-summary.js';

/** The instances of one datacenter. */
export interface Place {
  readonly covered: CoveredDatacenter;
  readonly instances: readonly ServiceHealth[];
  /** Whether the datacenter has the service at all, healthy or not. */
  readonly isRegistered: boolean;
  /** The `failover` block of a local instance, healthy or not. */
  readonly failover?: readonly FailoverTarget[] | undefined;
}

/** Whether a place has an instance that is not critical. */
export function isUsable({ instances }: Place): boolean {
  return instances.some(({ checks }) => worstOf(checks) !== 'critical');
}

/** Whether a place has an instance that is not critical, and whose expiry is not held. */
export function hasUnheld({ instances }: Place): boolean {
  return instances.some((one) => worstOf(one.checks) !== 'critical' && !isExpiryHeld(one));
}

/** Whether a place is usable only because expiry is held there. */
export function isOnlyHeld(place: Place): boolean {
  return isUsable(place) && !hasUnheld(place);
}

/**
 * Converts an instance from another datacenter's summary into the catalog's form. The summary has no
 * individual checks, so one synthetic check represents them all. A held instance gets the node's
 * metadata, the type of check and the note that it has at home, so that `isExpiryHeld` knows it.
 */
export function healthOfListed(
  { node, service, hasWarning, isHeld = false }: ListedInstance,
  datacenter: string,
): ServiceHealth {
  const check: HealthCheck = {
    node: node.node,
    checkId: 'summary',
    name: `Health in ${datacenter}`,
    status: hasWarning ? 'warning' : 'passing',
    notes: '',
    output: isHeld ? withHeldNote('', 0) : '',
    serviceId: service.id,
    type: isHeld ? 'ttl' : '',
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
    node: { ...node, datacenter, meta: isHeld ? AGENTLESS_META : node.meta },
    service: { ...service, node: node.node },
    checks: [check],
  };
}

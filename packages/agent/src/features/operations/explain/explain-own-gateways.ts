import type { AclPermissions } from '../../../request/access-rule.js';
import type { State } from '../../../store/state.js';
import { MESH_GATEWAY } from '../../data/gateways/registered-gateways.js';
import type { Cause } from './causes.js';
import { explainService } from './explain-service.js';

/**
 * Finds the faults of this datacenter's own gateways from their health in the catalogue. Their
 * public addresses are not probed, since those are often unreachable from inside the datacenter.
 */
export function ownGatewayCauses(
  state: State,
  datacenter: string,
  may: AclPermissions,
): readonly Cause[] {
  const down = (evidence: string): readonly Cause[] => [
    { cause: 'gateway-down', subject: `the gateway of ${datacenter}`, evidence: [evidence] },
  ];
  const whole = explainService(state, MESH_GATEWAY, () => true);
  if (whole === undefined) {
    return down(`its servers have wan_gateway set, and no ${MESH_GATEWAY} is registered`);
  }
  if (whole.causes.length === 0) return [];
  const causes = explainService(state, MESH_GATEWAY, may)?.causes ?? [];
  if (causes.every(({ cause }) => cause === 'instances-hidden')) {
    return down(`a ${MESH_GATEWAY} is unhealthy; this token may not read which`);
  }
  return causes.map((one) =>
    one.cause === 'checks-failing' ? { ...one, cause: 'gateway-down' } : one,
  );
}

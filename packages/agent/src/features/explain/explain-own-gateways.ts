import type { State } from '../../store/state.js';
import { MESH_GATEWAY } from '../gateways/registered-gateways.js';
import type { Cause } from './causes.js';
import { explainService } from './explain-service.js';

/**
 * Finds the faults of this datacenter's own gateways from their health in the catalogue. Their
 * public addresses are not probed, since those are often unreachable from inside the datacenter.
 */
export function ownGatewayCauses(state: State, datacenter: string): readonly Cause[] {
  const verdict = explainService(state, MESH_GATEWAY);
  if (verdict === undefined) {
    const evidence = [`its servers have wan_gateway set, and no ${MESH_GATEWAY} is registered`];
    return [{ cause: 'gateway-down', subject: `the gateway of ${datacenter}`, evidence }];
  }
  return verdict.causes.map((one) =>
    one.cause === 'checks-failing' ? { ...one, cause: 'gateway-down' } : one,
  );
}

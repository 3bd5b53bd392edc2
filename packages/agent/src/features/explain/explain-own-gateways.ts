import type { State } from '../../store/state.js';
import { MESH_GATEWAY } from '../gateways/registered-gateways.js';
import type { Cause } from './causes.js';
import { explainService } from './explain-service.js';

/**
 * The faults of the gateways in front of this datacenter, by the catalogue. Their outside addresses
 * are not tried, since these often do not work from the inside.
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

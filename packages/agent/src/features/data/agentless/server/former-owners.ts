import { tableKey } from '../../../../store/byte-string.js';
import { type State, treeOf } from '../../../../store/state.js';
import { isSameId } from '../holders.js';
import { type Instance, isSilent, type RegistrationKey } from '../model.js';
import type { ProbePhase } from '../probe-history.js';
import { instanceTable } from '../table.js';

/**
 * The probed instances that have left the address and port of a newcomer, whose answers would keep them
 * passing for ever. Living services may share a port, so an instance that was never silent stays.
 */
export function formerOwnersOf(
  state: State,
  newcomer: Instance,
  phaseOf: (instance: Instance) => ProbePhase,
): RegistrationKey[] {
  const { service, port } = newcomer.service;
  const known = treeOf(state, instanceTable).get(instanceTable.key(newcomer));
  const isArriving =
    port !== 0 && (known?.service.service !== service || known.service.port !== port);
  const hasLeft = (other: Instance): boolean => {
    const isSameService = other.service.service === service;
    if (isSameService && isSameId(other.id, newcomer.id)) return false;
    const phase = phaseOf(other);
    if (isSilent(other)) return phase !== 'starting';
    // A short silence of another service may be the restart of a proxy that both are behind.
    return isArriving && (phase === 'after-hiding' || (phase === 'after-silence' && isSameService));
  };
  const prefix = tableKey(newcomer.node, String(port));
  return Array.from(treeOf(state, instanceTable, 'probed').entries(prefix), ({ value }) => value)
    .filter(hasLeft)
    .map(({ node, id, registrationIndex }) => ({ node, id, registrationIndex }));
}

import { allOf } from '../../store/sifted.js';
import type { State } from '../../store/state.js';
import { ignoredWatches } from '../../store/watch-set.js';
import { type ServiceHealth, worstOf } from '../catalog/service-health.js';
import { instancesOfService, withChecks } from '../catalog/services.js';
import { checkCauses } from './check-causes.js';
import type { Verdict } from './explain-datacenter.js';

/** The most instances that are described. */
const SHOWN_COUNT_MAX = 20;

/**
 * Tells whether a service has an instance that is not critical, and why its unhealthy instances
 * fail. Returns undefined if the catalogue has no such service.
 */
export function explainService(state: State, service: string): Verdict | undefined {
  const found = instancesOfService(state, { service }, ignoredWatches).value;
  const instances = allOf(withChecks(state, found));
  if (instances.length === 0) return undefined;
  const ill = instances.filter(({ checks }) => worstOf(checks) !== 'passing');
  return {
    isWorking: instances.some(({ checks }) => worstOf(checks) !== 'critical'),
    causes: ill.slice(0, SHOWN_COUNT_MAX).flatMap(causesOf),
  };
}

function causesOf({ node, service, checks }: ServiceHealth): Verdict['causes'] {
  return checkCauses(`${service.id} on ${node.node}`, checks);
}

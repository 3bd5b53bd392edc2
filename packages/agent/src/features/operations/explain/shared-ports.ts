import type { AclPermissions } from '../../../request/access-rule.js';
import { foldCase } from '../../../store/byte-string.js';
import { allOf } from '../../../store/filtered.js';
import type { State } from '../../../store/state.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import { checksBearingOn } from '../../data/catalog/checks.js';
import type { HealthCheck } from '../../data/catalog/model.js';
import type { ServiceHealth } from '../../data/catalog/service-health.js';
import { servicesOfNode } from '../../data/catalog/services.js';
import type { SentCause } from './messages.js';
import { noteOf } from './notes.js';
import { probeTargets } from './probe-targets.js';

/** The most instances that are compared with the other services of their nodes. */
const COMPARED_COUNT_MAX = 20;

/**
 * Notes the instances whose checks probe a port at which another service of their node is
 * registered and probed, too. One program answers both, so the checks cannot tell whose it is.
 */
export function sharedPortNotes(
  state: State,
  instances: readonly ServiceHealth[],
  may: AclPermissions,
): readonly SentCause[] {
  const probed = instances.filter(({ service, checks }) => isProbed(service.port, checks));
  return probed.slice(0, COMPARED_COUNT_MAX).flatMap(({ node, service }) => {
    const other = allOf(servicesOfNode(state, node.node, ignoredWatches).value).find(
      (one) =>
        one.port === service.port &&
        (one.address || node.address) === (service.address || node.address) &&
        foldCase(one.service) !== foldCase(service.service) &&
        may({ resource: 'service', name: one.service, access: 'read' }) &&
        isProbed(one.port, checksBearingOn(state, one)),
    );
    if (other === undefined) return [];
    const evidence = [`the port ${service.port} is also registered for ${other.id}`];
    return noteOf('port-shared', `${service.id} on ${node.node}`, evidence);
  });
}

function isProbed(port: number, checks: readonly HealthCheck[]): boolean {
  return probeTargets(checks).some((target) => target.port === port);
}

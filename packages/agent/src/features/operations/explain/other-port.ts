import type { ServiceHealth } from '../../data/catalog/service-health.js';
import { probeTargets } from './probe-targets.js';

/**
 * Names an instance whose checks probe only other ports than the one that callers get. Many services
 * have a port for their health, so this is no fault, but it hides a wrong port.
 */
export function otherPortText(instances: readonly ServiceHealth[]): string | undefined {
  const found = instances.flatMap(({ node, service, checks }) => {
    const probed = probeTargets(checks).map(({ port }) => port);
    const own = [service.port, ...(service.ports ?? []).map(({ port }) => port)];
    const isUnprobed =
      service.port > 0 && probed.length > 0 && !probed.some((port) => own.includes(port));
    return isUnprobed ? { node, service, port: probed[0] } : [];
  });
  const [first] = found;
  if (first === undefined) return undefined;
  const { node, service, port } = first;
  const more = found.length > 1 ? ` and ${found.length - 1} more` : '';
  return `the port ${service.port} of ${service.id} on ${node.node}${more}: its check probes the port ${port}`;
}

import type { HealthCheck } from '../../data/catalog/model.js';
import type { ServiceHealth } from '../../data/catalog/service-health.js';

/**
 * The catalogue has no definitions of the checks that agents run, but the output of a probe begins
 * with its target.
 */
const URL_TARGET = /^(?:HTTP \w+ )?(https?):\/\/(?:[^/@\s]*@)?(?:\[[^\]]*\]|[^/:?\s]+)(?::(\d+))?/i;
const PORT_TARGET = /^(?:(?:TCP|TCP\+TLS|UDP) connect|gRPC check) (?:\[[^\]]*\]|[^:\s]*):(\d+)/;

/**
 * Names an instance whose checks probe only other ports than the one that callers get. Many services
 * have a port for their health, so this is no fault, but it hides a wrong port.
 */
export function otherPortText(instances: readonly ServiceHealth[]): string | undefined {
  const found = instances.flatMap(({ node, service, checks }) => {
    const probed = checks.filter(({ serviceId }) => serviceId !== '').flatMap(probedPort);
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

function probedPort({ output, probe }: HealthCheck): readonly number[] {
  const [, scheme, inUrl] = URL_TARGET.exec(probe.http || output) ?? [];
  if (scheme !== undefined) return [Number(inUrl ?? (scheme.length === 5 ? 443 : 80))];
  const port = probe.tcp ? /:(\d+)$/.exec(probe.tcp)?.[1] : PORT_TARGET.exec(output)?.[1];
  return port === undefined ? [] : [Number(port)];
}

import type { HealthCheck } from '../../data/catalog/model.js';

/**
 * The catalogue has no definitions of the checks that agents run, but the output of a probe begins
 * with its target.
 */
const URL_TARGET = /^(?:HTTP \w+ )?(https?):\/\/(?:[^/@\s]*@)?(\[[^\]]*\]|[^/:?\s]+)(?::(\d+))?/i;
const PORT_TARGET = /^(?:(?:TCP|TCP\+TLS|UDP) connect|gRPC check) (\[[^\]]*\]|[^:\s]*):(\d+)/;

/** The place that a check connects to. */
export interface ProbeTarget {
  readonly host: string;
  readonly port: number;
}

/** The targets of an instance's own checks, as far as the catalogue shows them. */
export function probeTargets(checks: readonly HealthCheck[]): readonly ProbeTarget[] {
  return checks.filter(({ serviceId }) => serviceId !== '').flatMap(targetOf);
}

function targetOf({ output, probe }: HealthCheck): readonly ProbeTarget[] {
  const [, scheme, inUrl = '', urlPort] = URL_TARGET.exec(probe.http || output) ?? [];
  if (scheme !== undefined)
    return [{ host: bare(inUrl), port: Number(urlPort ?? (scheme.length === 5 ? 443 : 80)) }];
  const [, host = '', port] =
    (probe.tcp ? /^(.*):(\d+)$/.exec(probe.tcp) : PORT_TARGET.exec(output)) ?? [];
  return port === undefined ? [] : [{ host: bare(host), port: Number(port) }];
}

function bare(host: string): string {
  return host.replace(/^\[|\]$/g, '');
}

import type { FailoverTarget, ServiceDefinition } from './model.js';

/**
 * Builds the `failover` field of a service's record. The field is left out if there are no targets.
 */
export function failoverOf(
  targets: readonly FailoverTarget[],
): Pick<ServiceDefinition, 'failover'> {
  if (targets.length === 0) return {};
  return {
    failover: targets.map(({ datacenter, instanceCount }) => ({
      datacenter: datacenter.toLowerCase(),
      instanceCount,
    })),
  };
}

/**
 * Returns the reason why the failover targets of a service are invalid, or undefined if they are
 * valid.
 */
export function failoverProblem({
  failover = [],
}: Pick<ServiceDefinition, 'failover'>): string | undefined {
  for (const { datacenter, instanceCount } of failover) {
    if (datacenter === '') return 'Failover needs a Datacenter';
    if (instanceCount < 0) return `Failover.Targets must be 0 or more, got ${instanceCount}`;
  }
  return undefined;
}

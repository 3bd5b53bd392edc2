import type { RequestCaller } from '../../../../request/server-role.js';
import type { Diagnosis } from '../explain-datacenter.js';

/** Says that a service or a node would be hidden from the caller, whether or not there is one. */
export function hiddenName(name: string, { may }: RequestCaller): readonly Diagnosis[] {
  const evidence = (['service', 'node'] as const)
    .filter((resource) => !may({ resource, name, access: 'read' }))
    .map(
      (resource) =>
        may.withheld?.refusalOf({ resource, name, access: 'read' }) ??
        `the token lacks ${resource}:read for this name`,
    );
  if (evidence.length === 0) return [];
  return [{ isWorking: false, causes: [{ cause: 'name-hidden', subject: name, evidence }] }];
}

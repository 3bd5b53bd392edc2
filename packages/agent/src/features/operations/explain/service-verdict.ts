import { countOf, type Verdict } from './verdict.js';

/** The number of instances by their worst check. */
export interface HealthCounts {
  readonly passing: number;
  readonly warning: number;
  readonly critical: number;
}

/** The counts of an empty group. */
export const NO_INSTANCES: HealthCounts = { passing: 0, warning: 0, critical: 0 };

/**
 * Judges a service. It works if one instance is not critical; if it is in the service mesh, the mesh
 * must reach one, too.
 *
 * @param mesh its proxies, and those of its instances that need no proxy.
 */
export function serviceVerdict(instances: HealthCounts, mesh: HealthCounts): Verdict {
  const verdict = (status: string, title: string, ...details: readonly string[]): Verdict => ({
    kind: 'service',
    status,
    title,
    detail: details.join(' '),
    steps: [],
  });
  const hasInstances = totalOf(instances) > 0;
  if (!hasInstances && totalOf(mesh) === 0)
    return verdict('critical', 'There is no instance in this datacenter');
  const title = hasInstances ? workingText(instances) : 'Only its proxies are registered';
  if (hasInstances && usableOf(instances) === 0) return verdict('critical', title);
  if (totalOf(mesh) > 0 && usableOf(mesh) === 0) {
    const proxies = mesh.critical === 1 ? 'its proxy fails' : 'all its proxies fail';
    return verdict('critical', 'Calls through the service mesh fail', `${title}, but ${proxies}.`);
  }
  const details = [
    ...warningText(instances.warning, 'instance'),
    ...(mesh.critical > instances.critical
      ? [`The service mesh reaches ${usableOf(mesh)} of ${countOf(totalOf(mesh), 'instance')}.`]
      : []),
    ...(mesh.warning > instances.warning ? ['A proxy has a warning.'] : []),
  ];
  const isWell = instances.critical === 0 && details.length === 0;
  return verdict(isWell ? 'passing' : 'warning', title, ...details);
}

function workingText(instances: HealthCounts): string {
  const [usable, total] = [usableOf(instances), totalOf(instances)];
  if (total === 1) return `The only instance ${usable === 1 ? 'works' : 'fails'}`;
  const all = countOf(total, 'instance');
  if (usable === total) return total === 2 ? 'Both instances work' : `All ${all} work`;
  if (usable === 0) return `None of ${all} works`;
  return `${usable.toLocaleString('en')} of ${all} ${usable === 1 ? 'works' : 'work'}`;
}

function warningText(count: number, noun: string): readonly string[] {
  return count === 0 ? [] : [`${countOf(count, noun)} ${count === 1 ? 'has' : 'have'} a warning.`];
}

function usableOf({ passing, warning }: HealthCounts): number {
  return passing + warning;
}

function totalOf(counts: HealthCounts): number {
  return usableOf(counts) + counts.critical;
}

import type { ResolverEntry } from '@konsul/mesh/core/internal';
import { compileFilter } from '../../../kit/filter/filter-expression.js';
import { serviceHealthSchema } from '../../data/catalog/filter-schemas.js';
import type { JsonObject } from './table.js';

/** The valid names of subsets. A name is used as a label in DNS names and in TLS server names. */
const SUBSET_NAME = /^[a-z0-9_-]{1,63}$/;

/**
 * Validates a `service-resolver` entry. Returns why the entry would make its service unresolvable,
 * or undefined if it is fine. `routingProblem` checks what depends on other entries.
 */
export function resolverProblem(name: string, content: JsonObject): string | undefined {
  const { DefaultSubset, Subsets, Redirect, Failover } = content as ResolverEntry;
  const subsets = new Map(Object.entries(Subsets ?? {}));
  for (const [subset, defined] of subsets) {
    if (!SUBSET_NAME.test(subset))
      return `Subsets: the name "${subset}" must have 1 to 63 small letters, digits, - and _`;
    const filter = defined?.Filter && compileFilter(String(defined.Filter), serviceHealthSchema);
    if (filter && filter.type === 'failure') return `Subsets.${subset}.Filter: ${filter.message}`;
  }
  const failovers = Object.entries(Failover ?? {});
  if (Redirect?.Service && Redirect.Service !== name && failovers.length > 0)
    return `Failover has no effect beside a Redirect: put it into the entry of "${Redirect.Service}"`;
  const places = failovers.flatMap(([key, failover]) => {
    const { Targets } = failover ?? {};
    const all = [failover, ...(Array.isArray(Targets) ? Targets : [])];
    return all.map((place) => [`Failover.${key}`, place] as const);
  });
  const used = [
    ['DefaultSubset', DefaultSubset],
    ...failovers.map(([key]) => ['Failover', key === '*' ? '' : key]),
    ...[['Redirect', Redirect] as const, ...places].map(([field, place]) => {
      const isOwn = !place?.Service || place.Service === name;
      return [`${field}.ServiceSubset`, isOwn ? place?.ServiceSubset : ''];
    }),
  ];
  const [field, unknown] = used.find(([, subset]) => subset && !subsets.has(subset)) ?? [];
  if (field !== undefined) return `${field}: "${unknown}" is not among the Subsets of "${name}"`;
  const listed = failovers.find(([, failover]) => !isNameList(failover?.Datacenters ?? []));
  return listed && `Failover.${listed[0]}.Datacenters must be a list of names, such as ["dc2"]`;
}

function isNameList(value: unknown): boolean {
  return Array.isArray(value) && value.every((one) => typeof one === 'string' && one !== '');
}

import type { ResolverEntry } from '@konsul/mesh/core/internal';
import { compileFilter } from '../../../kit/filter/filter-expression.js';
import { serviceHealthSchema } from '../../data/catalog/filter-schemas.js';
import { serviceHealthView } from '../../data/catalog/node-views.js';
import { type ServiceHealth, worstOf } from '../../data/catalog/service-health.js';

/** The test for whether an instance belongs to a subset. */
export interface SubsetRule {
  /** The cost of the subset's filter. */
  readonly cost: number;
  readonly matches: (health: ServiceHealth) => boolean;
}

/** @throws Error if the filter of the subset is invalid. */
export function subsetRule(entry: ResolverEntry | undefined, subset: string): SubsetRule {
  const defined: { Filter?: string; OnlyPassing?: boolean } | undefined = entry?.Subsets?.[subset];
  if (defined === undefined) return { cost: 1, matches: () => false };
  const filter = defined.Filter ? compileFilter(defined.Filter, serviceHealthSchema) : undefined;
  if (filter?.type === 'failure') throw new Error(`subset "${subset}": ${filter.message}`);
  return {
    cost: filter?.cost ?? 1,
    matches: (health) =>
      (defined.OnlyPassing !== true || worstOf(health.checks) === 'passing') &&
      (filter?.matches(serviceHealthView(health, { isTranslated: false })) ?? true),
  };
}

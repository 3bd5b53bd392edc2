// biome-ignore lint/suspicious/noTsIgnore: the declarations must compile with and without the package.
/** @ts-ignore fast-check is an optional peer. */
import type * as FastCheck from 'fast-check';
import type { DeploymentPlan } from '../fault-plan.js';
import { planArbitrary } from '../plan-arbitrary.js';
import { smallerPlans } from '../shrink-plan.js';
import {
  allowedTypes,
  type DeploymentPlanOptions,
  generateDeploymentPlan,
} from './deployment-plan-generator.js';

/**
 * A fast-check arbitrary of the plans of `generateDeploymentPlan`. A failing plan shrinks to fewer
 * and shorter faults, and fast-check prints it as a text that `parseDeploymentPlan` reads.
 *
 * @example
 * ```js
 * const plans = deploymentPlans(fc, { nodes: ['a', 'b', 'c'], durationMs: 60_000 });
 * await fc.assert(fc.property(plans, (plan) => survives(plan)));
 * ```
 *
 * @param fc - the module `fast-check`, which this package does not load itself.
 * @throws SimulationError `OPTION_INVALID`.
 */
export function deploymentPlans(
  // Only versions before 5 have `Stream`.
  fc: Pick<
    typeof FastCheck,
    'Arbitrary' | ('Stream' & keyof typeof FastCheck) | 'Value' | 'toStringMethod'
  >,
  options: DeploymentPlanOptions,
): FastCheck.Arbitrary<DeploymentPlan> {
  const plans = planArbitrary<DeploymentPlan>(fc, {
    caller: 'deploymentPlans',
    generate: (rng) => generateDeploymentPlan(rng, options),
    smaller: smallerPlans,
  });
  allowedTypes(options);
  return plans;
}

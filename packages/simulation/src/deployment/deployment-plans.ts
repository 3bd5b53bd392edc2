import { option, seededRng } from '@konsul/runtime';
// biome-ignore lint/suspicious/noTsIgnore: the declarations must compile with and without the package.
/** @ts-ignore fast-check is an optional peer. */
import type * as FastCheck from 'fast-check';
import type { DeploymentPlan } from '../fault-plan.js';
import { formatFaultPlan } from '../fault-plan-text.js';
import { smallerPlans } from '../shrink-plan.js';
import { checkArgument } from '../simulation-error.js';
import {
  allowedTypes,
  type DeploymentPlanOptions,
  generateDeploymentPlan,
} from './deployment-plan-generator.js';

const SEED_MAX = 2 ** 31 - 1;
const FAST_CHECK = option.rule(
  'the module fast-check, version 3 or later',
  (fc) => typeof (fc as Partial<typeof FastCheck> | undefined)?.Value === 'function',
);

/**
 * A fast-check arbitrary of the plans of `generateDeploymentPlan`. A failing plan shrinks to fewer
 * and shorter faults, and fast-check prints it as a text that `parseDeploymentPlan` reads.
 *
 * @example
 * ```js
 * const plans = deploymentPlans(fc, { nodes: ['a', 'b', 'c'], durationMs: 60_000 });
 * await fc.assert(fc.asyncProperty(plans, (plan) => survives(plan)));
 * ```
 *
 * @param fc - the module `fast-check`, which this package does not load itself.
 * @throws SimulationError `OPTION_INVALID`.
 */
export function deploymentPlans(
  fc: Pick<typeof FastCheck, 'Arbitrary' | 'Stream' | 'Value' | 'toStringMethod'>,
  options: DeploymentPlanOptions,
): FastCheck.Arbitrary<DeploymentPlan> {
  checkArgument('the first argument of deploymentPlans', fc, FAST_CHECK);
  allowedTypes(options);

  /** The context holds the plans that were offered for one failure, so that none runs twice. */
  const wrap = (plan: DeploymentPlan, offered: Set<string>): FastCheck.Value<DeploymentPlan> => {
    const print = (): string => `\`\n${formatFaultPlan(plan)}\``;
    return new fc.Value(Object.defineProperty(plan, fc.toStringMethod, { value: print }), offered);
  };
  function* shrunk(
    plan: DeploymentPlan,
    offered: Set<string>,
  ): Generator<FastCheck.Value<DeploymentPlan>> {
    for (const smaller of smallerPlans(plan)) {
      const text = formatFaultPlan(smaller);
      if (offered.has(text)) continue;
      offered.add(text);
      yield wrap(smaller, offered);
    }
  }
  return new (class extends fc.Arbitrary<DeploymentPlan> {
    generate(random: FastCheck.Random): FastCheck.Value<DeploymentPlan> {
      const rng = seededRng(random.nextInt(0, SEED_MAX));
      return wrap(generateDeploymentPlan(rng, options), new Set());
    }
    canShrinkWithoutContext(value: unknown): value is DeploymentPlan {
      return Array.isArray(value);
    }
    shrink(
      plan: DeploymentPlan,
      offered: unknown,
    ): FastCheck.Stream<FastCheck.Value<DeploymentPlan>> {
      return new fc.Stream(shrunk(plan, offered instanceof Set ? offered : new Set()));
    }
  })();
}

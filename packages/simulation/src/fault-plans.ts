import type { Rng } from '@konsul/runtime';
// biome-ignore lint/suspicious/noTsIgnore: the declarations must compile with and without the package.
/** @ts-ignore fast-check is an optional peer. */
import type * as FastCheck from 'fast-check';
import { type AnyFaultPlan, type AnyPlannedFault, nodesOf } from './fault-plan.js';
import {
  type AnyFaultPlanOptions,
  checkPlanOptions,
  DEFAULT_TYPES,
  generateFaultPlan,
  sparesEnoughNodes,
} from './fault-plan-generator.js';
import { happens } from './network-link.js';
import { planArbitrary } from './plan-arbitrary.js';
import { withFewerFaults } from './shrink-plan.js';

/** The share of faults that begin at 0 ms. Many programs do most of their work at their start. */
const AT_START_RATIO = 0.25;
/** A fault of many nodes has many pairs, and each costs a run. */
const RESET_TRY_COUNT_MAX = 12;

/**
 * A fast-check arbitrary of fault plans for the nodes of a world. By default it draws the faults of
 * `generateFaultPlan`, and resets of single connections. A failing plan shrinks to fewer, earlier
 * and shorter faults, and to a reset where that is enough. fast-check prints it as a text that
 * `parseAnyFaultPlan` reads.
 *
 * @example
 * ```js
 * const plans = faultPlans(fc, { nodes: ['server', 'client'], durationMs: 10_000 });
 * await fc.assert(fc.property(plans, (plan) => survives(plan)));
 * ```
 *
 * @param fc - the module `fast-check`, which this package does not load itself.
 * @throws SimulationError `OPTION_INVALID`.
 */
export function faultPlans(
  fc: Pick<typeof FastCheck, 'Arbitrary' | 'Value' | 'toStringMethod'>,
  options: AnyFaultPlanOptions,
): FastCheck.Arbitrary<AnyFaultPlan> {
  const plans = planArbitrary<AnyFaultPlan>(fc, {
    caller: 'faultPlans',
    generate: (rng) => drawPlan(rng, filled),
    smaller: (plan) => simplerPlans(plan, filled),
  });
  checkPlanOptions(options);
  const filled = { ...options, types: options.types ?? [...DEFAULT_TYPES, 'reset' as const] };
  return plans;
}

function drawPlan(rng: Rng, options: AnyFaultPlanOptions): AnyFaultPlan {
  const drawn = generateFaultPlan(rng, options);
  let plan = drawn;
  for (const planned of drawn.filter(() => happens(AT_START_RATIO, rng))) {
    const changed = replace(plan, planned, { ...planned, atMs: 0 });
    if (sparesEnoughNodes(changed, options)) plan = changed;
  }
  return plan;
}

function replace(plan: AnyFaultPlan, old: AnyPlannedFault, next: AnyPlannedFault): AnyFaultPlan {
  return plan.map((one) => (one === old ? next : one)).sort((a, b) => a.atMs - b.atMs);
}

/** Each plan has fewer faults, or more resets, or an earlier or a shorter fault. So shrinking ends. */
function* simplerPlans(plan: AnyFaultPlan, options: AnyFaultPlanOptions): Generator<AnyFaultPlan> {
  yield* withFewerFaults(plan);
  for (const simplify of [asReset, earlier, shorter]) {
    for (const planned of plan) {
      for (const simpler of simplify(planned, options)) {
        const changed = replace(plan, planned, simpler);
        if (sparesEnoughNodes(changed, options)) yield changed;
      }
    }
  }
}

/** A reset is the mildest fault, so it shows best what the program gets wrong. */
function asReset(planned: AnyPlannedFault, { nodes, types }: AnyFaultPlanOptions): AnyFaultPlan {
  if (planned.fault.type === 'reset' || !types?.includes('reset')) return [];
  const named = nodesOf(planned.fault);
  const isHit = (node: string): boolean => named.length === 0 || named.includes(node);
  return nodes
    .flatMap((from) => nodes.map((to) => ({ type: 'reset' as const, from, to })))
    .filter(({ from, to }) => from !== to && (isHit(from) || isHit(to)))
    .slice(0, RESET_TRY_COUNT_MAX)
    .map((fault) => ({ ...planned, fault }));
}

function* earlier(planned: AnyPlannedFault): Generator<AnyPlannedFault> {
  for (const atMs of planned.atMs > 0 ? [0, ...roundNumbersBelow(planned.atMs)] : []) {
    yield { ...planned, atMs };
  }
}

function shorter(planned: AnyPlannedFault): AnyFaultPlan {
  return roundNumbersBelow(planned.durationMs).map((durationMs) => ({ ...planned, durationMs }));
}

/** 1, 2, 5, 10, 20 and so on. They cost fewer runs than the exact bound, and are easier to read. */
function roundNumbersBelow(limit: number): number[] {
  const numbers: number[] = [];
  for (let unit = 1; unit < limit; unit *= 10) numbers.push(unit, 2 * unit, 5 * unit);
  return numbers.filter((number) => number < limit);
}

import { option, type Rng, seededRng } from '@konsul/runtime/internal';
// biome-ignore lint/suspicious/noTsIgnore: the declarations must compile with and without the package.
/** @ts-ignore fast-check is an optional peer. */
import type * as FastCheck from 'fast-check';
import type { AnyFaultPlan } from './fault-plan.js';
import { formatFaultPlan } from './fault-plan-text.js';
import { checkArgument } from './simulation-error.js';

/** The parts of the module `fast-check` that all its versions from 3 on have. */
type FastCheckModule = Pick<typeof FastCheck, 'Arbitrary' | 'Value' | 'toStringMethod'>;

interface PlanSource<Plan> {
  /** The name of the exported function, for errors. */
  readonly caller: string;
  generate(rng: Rng): Plan;
  /** The plans to try in place of one that fails, the smallest first. */
  smaller(plan: Plan): Iterable<Plan>;
}

const SEED_MAX = 2 ** 31 - 1;
const FAST_CHECK = option.rule(
  'the module fast-check, version 3 or later',
  (fc) => typeof (fc as Partial<FastCheckModule> | undefined)?.Value === 'function',
);

/**
 * A fast-check arbitrary of plans, which fast-check prints as their text.
 *
 * @throws SimulationError `OPTION_INVALID`.
 */
export function planArbitrary<Plan extends AnyFaultPlan>(
  fc: FastCheckModule,
  source: PlanSource<Plan>,
): FastCheck.Arbitrary<Plan> {
  checkArgument(`the first argument of ${source.caller}`, fc, FAST_CHECK);
  type Shrinks = ReturnType<FastCheck.Arbitrary<Plan>['shrink']>;
  // Version 5 has no `Stream`, and takes an iterator.
  const { Stream } = fc as { Stream?: new (values: Iterator<unknown>) => unknown };

  /** The context holds the plans that were offered for one failure, so that none runs twice. */
  const wrap = (plan: Plan, offered: Set<string>): FastCheck.Value<Plan> => {
    const print = (): string => `\`\n${formatFaultPlan(plan)}\``;
    return new fc.Value(Object.defineProperty(plan, fc.toStringMethod, { value: print }), offered);
  };
  function* shrunk(plan: Plan, offered: Set<string>): Generator<FastCheck.Value<Plan>> {
    for (const smaller of source.smaller(plan)) {
      const text = formatFaultPlan(smaller);
      if (offered.has(text)) continue;
      offered.add(text);
      yield wrap(smaller, offered);
    }
  }
  return new (class extends fc.Arbitrary<Plan> {
    generate(random: FastCheck.Random): FastCheck.Value<Plan> {
      return wrap(source.generate(seededRng(random.nextInt(0, SEED_MAX))), new Set());
    }
    canShrinkWithoutContext(value: unknown): value is Plan {
      return Array.isArray(value);
    }
    shrink(plan: Plan, offered: unknown): Shrinks {
      const values = shrunk(plan, offered instanceof Set ? offered : new Set());
      return (Stream === undefined ? values : new Stream(values)) as Shrinks;
    }
  })();
}

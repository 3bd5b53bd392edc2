import { option } from '@konsul/runtime/internal';
import { requirePlan } from './fault-plan.js';
import { checkArgument } from './simulation-error.js';

/** An item of a plan that is independent of the other items and lasts for `durationMs`. */
export interface Lasting {
  readonly durationMs: number;
}

export interface ShrinkOptions {
  /** Largest number of runs. Default 500. */
  readonly tryCountMax?: number;
}

const DEFAULT_TRY_COUNT_MAX = 500;
/** Each step of shrinking costs a run, and shorter faults are no easier to understand. */
const SHRUNK_MS_MIN = 200;

/**
 * Finds a smaller plan that still fails: leaves out as many faults as possible, then shortens the
 * remaining ones. In the result every fault is needed for the failure, unless the limit of runs was
 * reached first. A plan that does not fail is returned unchanged.
 *
 * `fails` runs a plan in a new world with the same seed, and must be repeatable. It must simulate
 * the same length of time for a reduced plan as for the whole plan (`planEndMs(plan)`); otherwise a
 * fault may be kept only because it makes the run long enough. The plan can be any list whose items
 * have a duration: a `FaultPlan`, or the calls of users.
 *
 * @throws SimulationError `OPTION_INVALID` when `plan` is not a list or `fails` is not a function.
 *
 * Source: delta debugging, Zeller and Hildebrandt, IEEE TSE 28(2), 2002.
 */
export async function shrinkPlan<Planned extends Lasting>(
  plan: readonly Planned[],
  fails: (plan: readonly Planned[]) => boolean | Promise<boolean>,
  options: ShrinkOptions = {},
): Promise<readonly Planned[]> {
  requirePlan(plan);
  checkArgument('fails', fails, option.callback);
  let triesLeft = options.tryCountMax ?? DEFAULT_TRY_COUNT_MAX;
  const stillFails: Predicate<Planned> = async (candidate) => {
    if (triesLeft <= 0) return false;
    triesLeft -= 1;
    return await fails(candidate);
  };
  if (!(await stillFails(plan))) return plan;
  const fewest = await leaveOut(plan, stillFails);
  return await shorten(fewest, stillFails);
}

/**
 * The candidates for the `shrink` of a fast-check arbitrary: the plan without all, half, a quarter
 * and finally one of its faults; then with one fault halved.
 */
export function* smallerPlans<Planned extends Lasting>(
  plan: readonly Planned[],
): Generator<readonly Planned[]> {
  yield* withFewerFaults(plan);
  for (const planned of plan) {
    const durationMs = Math.floor(planned.durationMs / 2);
    if (durationMs < SHRUNK_MS_MIN) continue;
    yield plan.map((one) => (one === planned ? { ...one, durationMs } : one));
  }
}

/** The plan without all, half, a quarter and finally one of its faults. */
export function* withFewerFaults<Planned>(plan: readonly Planned[]): Generator<readonly Planned[]> {
  for (let size = plan.length; size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let start = 0; start < plan.length; start += size) {
      yield [...plan.slice(0, start), ...plan.slice(start + size)];
    }
  }
}

type Predicate<Planned> = (plan: readonly Planned[]) => Promise<boolean>;

/** Leaves out smaller and smaller parts, until no single fault can be left out. */
async function leaveOut<Planned>(
  plan: readonly Planned[],
  stillFails: Predicate<Planned>,
): Promise<readonly Planned[]> {
  let current = plan;
  let partCount = 2;
  while (current.length > 0) {
    const partSize = Math.ceil(current.length / partCount);
    const smaller = await withoutOnePart(current, partSize, stillFails);
    if (smaller !== undefined) {
      current = smaller;
      partCount = Math.max(2, partCount - 1);
    } else if (partSize === 1) {
      break;
    } else {
      partCount = Math.min(current.length, partCount * 2);
    }
  }
  return current;
}

async function withoutOnePart<Planned>(
  plan: readonly Planned[],
  partSize: number,
  stillFails: Predicate<Planned>,
): Promise<readonly Planned[] | undefined> {
  for (let start = 0; start < plan.length; start += partSize) {
    const candidate = [...plan.slice(0, start), ...plan.slice(start + partSize)];
    if (await stillFails(candidate)) return candidate;
  }
  return undefined;
}

async function shorten<Planned extends Lasting>(
  plan: readonly Planned[],
  stillFails: Predicate<Planned>,
): Promise<readonly Planned[]> {
  let current = plan;
  for (let index = 0; index < current.length; index += 1) {
    for (;;) {
      const planned = current[index] as Planned;
      const durationMs = Math.floor(planned.durationMs / 2);
      if (durationMs === planned.durationMs || durationMs === 0) break;
      const candidate = [...current];
      candidate[index] = { ...planned, durationMs };
      if (!(await stillFails(candidate))) break;
      current = candidate;
    }
  }
  return current;
}

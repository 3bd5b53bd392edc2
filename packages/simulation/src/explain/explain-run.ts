import process from 'node:process';
import { checkOptions, type OptionRules, option } from '@konsul/runtime/internal';
import { writePage } from '../page/write-page.js';
import { checkArgument, refuseOption, SimulationError } from '../simulation-error.js';
import { World } from '../world.js';
import type { WorldOptions } from '../world-options.js';
import { extendError, isSkip, messageOf } from './extend-error.js';
import { historyText } from './last-events.js';
import { planText, unlikeFrames } from './plan-text.js';
import { printableLines } from './printable.js';
import { RepeatCheck } from './repeat-check.js';
import { timelineOf } from './timeline.js';

export interface ExplainOptions {
  /**
   * A failed run writes its page to this file, and its error names the file. Each failure replaces the
   * file, so after fast-check has shrunk a plan, it shows the reported run. Default: no page.
   */
  readonly pageFile?: string | URL | undefined;
  /**
   * Whether to run twice, and to fail with `INVARIANT_VIOLATED` and the first event that differs. Default
   * false, or true if the environment has `KONSUL_SIM_CHECK_REPEAT=1`.
   */
  readonly checksRepeat?: boolean | undefined;
}

export interface RunWorldOptions extends WorldOptions, ExplainOptions {}

/**
 * Names the world of a run. Call it as soon as the world exists.
 *
 * @param plan - the string that repeats the run's faults. Default: the plans of `applyFaultPlan`.
 */
export type WatchWorld = (world: World, plan?: string) => void;

interface Attempt<Value> {
  readonly world: World | undefined;
  readonly plan: string | undefined;
  readonly outcome: PromiseSettledResult<Value>;
}

const REPEAT_VARIABLE = 'KONSUL_SIM_CHECK_REPEAT';
const PLAN_LENGTH_MAX = 100_000;
const RULES: OptionRules<ExplainOptions> = {
  required: {},
  optional: {
    pageFile: option.rule(
      'a path or a file: URL',
      (file) => (typeof file === 'string' && file !== '') || Object(file).protocol === 'file:',
    ),
    checksRepeat: option.flag,
  },
};

/**
 * Creates a world, calls `test` with it, and closes it. If `test` throws, its error gets the seed, the
 * end of the trace and the applied fault plan.
 *
 * @returns the result of `test`.
 * @throws the error of `test`; SimulationError `INVARIANT_VIOLATED` or `OPTION_INVALID`.
 */
export async function runWorld<Value>(
  options: RunWorldOptions,
  test: (world: World) => Value | Promise<Value>,
): Promise<Value> {
  checkArgument('the options of runWorld', options, option.group);
  checkArgument('the second argument of runWorld', test, option.callback);
  const { pageFile, checksRepeat, ...worldOptions } = options;
  return await explainRun({ pageFile, checksRepeat }, async (watch) => {
    const world = new World(worldOptions);
    watch(world);
    let value: Value;
    try {
      value = await test(world);
      const { failure, isFailureThrown } = timelineOf(world.trace);
      if (failure !== undefined && !isFailureThrown) throw failure;
    } catch (error) {
      // An error of closing must not hide that of the test.
      await world.close().catch(() => undefined);
      throw error;
    }
    await world.close();
    return value;
  });
}

/**
 * Like `runWorld`, for a function that creates its world in another way, and closes it if needed.
 *
 * @throws the error of `run`; SimulationError `INVARIANT_VIOLATED` or `OPTION_INVALID`.
 */
export async function explainRun<Value>(
  options: ExplainOptions,
  run: (watch: WatchWorld) => Promise<Value>,
): Promise<Value> {
  checkOptions(options, RULES, refuseOption);
  checkArgument('the second argument of explainRun', run, option.callback);
  const check = (options.checksRepeat ?? isRepeatAsked()) ? new RepeatCheck() : undefined;
  const first = await attempt(run, check?.addFirst);
  const { outcome } = first;
  if (outcome.status === 'rejected' && (first.world === undefined || isSkip(outcome.reason))) {
    throw outcome.reason;
  }
  if (check !== undefined) {
    if (first.world === undefined) refuseOption('checksRepeat needs a run that calls watch(world)');
    const second = await attempt(run, check.addSecond);
    const difference = check.difference();
    if (difference !== undefined || second.outcome.status !== outcome.status) {
      const reason = difference?.text ?? 'the events are the same, but only one run has failed';
      const failed = [outcome, second.outcome].find((one) => one.status === 'rejected');
      const message = `seed ${first.world.seed} does not repeat: ${reason}`;
      const error = new SimulationError(
        'INVARIANT_VIOLATED',
        message,
        failed && { cause: failed.reason },
      );
      throw explain(error, second, options, difference?.line);
    }
  }
  if (outcome.status === 'rejected') throw explain(outcome.reason, first, options);
  return outcome.value;
}

function isRepeatAsked(): boolean {
  const value = process.env[REPEAT_VARIABLE] ?? '';
  if (['1', 'true'].includes(value)) return true;
  if (['', '0', 'false'].includes(value)) return false;
  return refuseOption(`${REPEAT_VARIABLE} must be 1 or 0; it is ${JSON.stringify(value)}`);
}

async function attempt<Value>(
  run: (watch: WatchWorld) => Promise<Value>,
  onLine: ((line: string) => void) | undefined,
): Promise<Attempt<Value>> {
  let world: World | undefined;
  let plan: string | undefined;
  const watch: WatchWorld = (watched, text) => {
    if (world !== undefined) refuseOption('a run can watch only one world');
    world = watched;
    plan = text?.trimEnd();
    if (onLine === undefined) return;
    for (const line of world.trace.lines()) onLine(line);
    timelineOf(world.trace).onLine = onLine;
  };
  const [outcome] = await Promise.allSettled([(async () => await run(watch))()]);
  if (world !== undefined) timelineOf(world.trace).onLine = undefined;
  return { world, plan, outcome };
}

function explain(
  thrown: unknown,
  { world, plan }: Attempt<unknown>,
  { pageFile }: ExplainOptions,
  failureLine?: number,
): unknown {
  if (world === undefined) return thrown;
  const message = messageOf(thrown);
  const where = `seed ${world.seed} at ${world.clock.nowMs().toFixed(3)} ms`;
  const hasEvents =
    failureLine !== undefined || (message.includes(where) && message.includes('\nlast events:\n'));
  const parts = hasEvents ? [] : [where, historyText(world.trace)];
  const faults = unlikeFrames(printableLines(plan ?? planText(world.trace), PLAN_LENGTH_MAX));
  parts.push(faults === '' ? 'fault plan: none' : `fault plan:\n${faults}`);
  if (pageFile !== undefined) {
    try {
      parts.push(`page: ${writePage(world, pageFile, { failure: thrown, failureLine, plan })}`);
    } catch (error) {
      parts.push(`the page could not be written: ${messageOf(error)}`);
    }
  }
  return extendError(thrown, `\n\n${parts.join('\n')}\n`);
}

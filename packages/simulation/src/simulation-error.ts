import { type OptionRule, option } from '@konsul/runtime/internal';

/**
 * The reason why a run stopped or a call was refused.
 *
 * - `INVARIANT_VIOLATED`: a checker failed after an event, and the run is over; or the predicate of
 *   `runUntil` returned a promise; or two runs of one seed differed under `checksRepeat`.
 * - `NODE_FAULT`: a node's core, effect or boot threw. The run is over.
 * - `LIVELOCK`: events kept coming without time moving on. The run is over.
 * - `PROMISE_STUCK`: a promise did not settle within the given virtual time.
 * - `NODE_UNKNOWN`, `NODE_EXISTS`: the named node does not exist, or exists already. Nothing changed.
 * - `OPTION_INVALID`: an option is wrong or outside its bounds. Nothing changed.
 * - `PLAN_SYNTAX`, `SCENARIO_SYNTAX`: a text could not be read; the message names the line.
 * - `DESCRIPTION_SYNTAX`: the description of a run could not be read; the message names the line.
 * - `PROTOCOL_MISSING`: the module of the protocol could not be loaded, or exports no protocol.
 * - `PROTOCOL_VIEWS`: the changes that a member reported do not match its `members()`. The run is over.
 * - `SCENARIO_COMMAND`: a command of a scenario is unknown or threw.
 * - `SCENARIO_MISMATCH`: the recorded effects of a scenario differ from its file.
 */
export type SimulationErrorCode =
  | 'INVARIANT_VIOLATED'
  | 'NODE_FAULT'
  | 'LIVELOCK'
  | 'PROMISE_STUCK'
  | 'NODE_UNKNOWN'
  | 'NODE_EXISTS'
  | 'OPTION_INVALID'
  | 'PLAN_SYNTAX'
  | 'DESCRIPTION_SYNTAX'
  | 'PROTOCOL_MISSING'
  | 'PROTOCOL_VIEWS'
  | 'SCENARIO_SYNTAX'
  | 'SCENARIO_COMMAND'
  | 'SCENARIO_MISMATCH';

/** The error class of this package. Recognise it by `code`. */
export class SimulationError extends Error {
  override readonly name = 'SimulationError';
  readonly code: SimulationErrorCode;

  constructor(code: SimulationErrorCode, message: string, options?: ErrorOptions) {
    super(`[${code}] ${message}`, options);
    this.code = code;
  }
}

/** Throws the error for a wrong option. */
export function refuseOption(problem: string): never {
  throw new SimulationError('OPTION_INVALID', problem);
}

/**
 * Refuses an option that is outside its bounds.
 *
 * @throws SimulationError `OPTION_INVALID` with key, value and bounds.
 */
export function requireWithin(key: string, value: number, bounds: readonly [number, number]): void {
  const [min, max] = bounds;
  const wanted = max >= Number.MAX_SAFE_INTEGER ? `at least ${min}` : `${min} to ${max}`;
  requireOption(`a number of ${wanted}`, [key, value], value >= min && value <= max);
}

/**
 * Refuses an option with a wrong value.
 *
 * @throws SimulationError `OPTION_INVALID` with key, value and what is wanted.
 */
export function requireOption(
  wanted: string,
  [key, value]: readonly [key: string, value: unknown],
  isFit: boolean,
): void {
  checkArgument(
    key,
    value,
    option.rule(wanted, () => isFit),
  );
}

/**
 * Checks an argument of a call, for callers without a type checker. @throws SimulationError `OPTION_INVALID`.
 */
export function checkArgument(name: string, value: unknown, rule: OptionRule): void {
  const problem = rule(value, name);
  if (problem !== undefined) refuseOption(problem);
}

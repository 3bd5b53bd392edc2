import type { OptionNames, Rng } from '@konsul/runtime/core/internal';
import {
  type Clock,
  checkOptions,
  type Logger,
  type OptionRule,
  type OptionRules,
  option,
  parseGoDurationMs,
} from '@konsul/runtime/internal';
import type { ApiClient } from '../calls/api-client.js';
import { readNames } from '../calls/option-names.js';
import type { QueuePlace } from '../calls/transport.js';
import { ApiError } from '../errors.js';
import type { TokenState } from '../node/followed-token.js';

/** The parts of a client on which watches, registrations and locks run. */
export interface Context {
  readonly api: ApiClient;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  /** Aborted when the client begins to close. Calls still work until all cleanups have ended. */
  readonly closing: AbortSignal;
  readonly token: TokenState;
  /** The option of the client. */
  readonly waitForAgent: boolean | DurationOption;
  /** Whether the agent has ever answered this client. */
  hasAnswered(): boolean;
  /** Adds a cleanup that `close` awaits; it must not reject. @returns a function that removes it. */
  onClose(cleanup: () => Promise<void>): () => void;
  /** Keeps the process running until the work has ended, which background calls and timers do not. */
  keepAlive<Result>(work: Promise<Result>): Promise<Result>;
}

/** A duration such as `10s` or `1m30s`, or a number of milliseconds. */
export type DurationOption = string | number;

/** The time limit of a single call that a recipe repeats if it fails. */
export const CALL_MS_MAX = 10_000;

/** The options of a call that a lock or a registration makes. */
export interface CallLimits {
  readonly timeoutMs: number;
  readonly isBackground: true;
  readonly queue?: QueuePlace;
}

export function millisecondsOf(duration: DurationOption): number {
  return Math.ceil(
    typeof duration === 'number' ? duration : (parseGoDurationMs(duration) ?? Number.NaN),
  );
}

export const durationRule: OptionRule = option.rule(
  'a duration of 1s to 24h, such as "10s", or a number of milliseconds',
  (value) => {
    const isDuration = typeof value === 'string' || typeof value === 'number';
    return isDuration && millisecondsOf(value) >= 1000 && millisecondsOf(value) <= 86_400_000;
  },
);

export const waitRule: OptionRule = (value, key) =>
  typeof value === 'boolean' ? undefined : durationRule(value, key);

export const signalRule: OptionRule = option.methods<AbortSignal>('throwIfAborted');

export function refuse(problem: string): never {
  throw new ApiError('INVALID_ARGUMENT', problem);
}

/** @throws ApiError `INVALID_ARGUMENT` with the name, the value and what it must be. */
export function checkArgument(name: string, value: unknown, rule: OptionRule): void {
  const problem = rule(value, name);
  if (problem !== undefined) refuse(problem);
}

/** Gives options their known names, and checks them. @throws ApiError `INVALID_ARGUMENT`. */
export function checkedOptions<Options extends object>(
  given: Options,
  rules: OptionRules<Options>,
  names: Omit<OptionNames, 'known'>,
): Options {
  const known = Object.keys({ ...rules.required, ...rules.optional });
  const options = readNames(given, { ...names, known, unknown: 'keep' });
  checkOptions(options, rules, refuse);
  return options;
}

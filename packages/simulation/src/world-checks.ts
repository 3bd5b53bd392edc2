import { checkOptions, nestedOptions, type OptionRule, option } from '@konsul/runtime/internal';
import type { LinkScope } from './network-faults.js';
import type { LinkOptions } from './network-link.js';
import { checkArgument, refuseOption, requireOption } from './simulation-error.js';
import type { CrashOptions } from './world-node.js';
import { LINK_RULES } from './world-options.js';

const link = nestedOptions(LINK_RULES);
const side: OptionRule = (value, key) =>
  typeof value === 'string' ? undefined : option.texts(value, key);

/** @throws SimulationError `OPTION_INVALID` when the instant has passed or is not finite. */
export function requireInstant(untilMs: number, nowMs: number): void {
  const wanted = `an instant, not before ${nowMs} ms, which is now`;
  requireOption(wanted, ['untilMs', untilMs], Number.isFinite(untilMs) && untilMs >= nowMs);
}

/** @throws SimulationError `OPTION_INVALID` when the duration is negative or not finite. */
export function instantAfter(durationMs: number, nowMs: number): number {
  const isFit = Number.isFinite(durationMs) && durationMs >= 0;
  requireOption('a finite number of ms from now on', ['durationMs', durationMs], isFit);
  return nowMs + durationMs;
}

/**
 * @throws SimulationError `OPTION_INVALID` when the predicate is not a function or the time is not a number.
 */
export function requireWait(predicate: unknown, withinMs: number): void {
  requireOption('a function', ['predicate', predicate], typeof predicate === 'function');
  requireOption('a number of ms from now on', ['withinMs', withinMs], withinMs >= 0);
}

/**
 * @throws SimulationError `OPTION_INVALID` unless the groups are two or more lists of
 * names without a common node.
 */
export function requireGroups(groups: unknown): void {
  const isFit = Array.isArray(groups) && groups.every((names) => Array.isArray(names));
  const wanted = "two or more lists of names such as [['a'], ['b', 'c']]";
  requireOption(wanted, ['groups', groups], isFit && groups.length > 1);
  const groupOf = new Map<unknown, unknown>();
  for (const names of groups as unknown[][]) {
    for (const name of names) {
      const isElsewhere = groupOf.has(name) && groupOf.get(name) !== names;
      if (isElsewhere) refuseOption(`groups must not share a node; ${String(name)} is in two`);
      groupOf.set(name, names);
    }
  }
}

/** @throws SimulationError `OPTION_INVALID` unless this is a list of names. */
export function requireNames(names: unknown): void {
  checkArgument('names', names, option.texts);
}

/** @throws SimulationError `OPTION_INVALID` for an unknown option or type. */
export function requireCrash(options: CrashOptions): void {
  const type = option.oneOf('power', 'process');
  checkOptions(options, { required: {}, optional: { type } }, refuseOption);
}

/** @throws SimulationError `OPTION_INVALID` for an unknown option. */
export function requireDegradation(options: LinkOptions, scope: LinkScope): void {
  checkArgument('link', options, link);
  const rules = { required: {}, optional: { from: side, to: side } };
  checkArgument('scope', scope, nestedOptions<LinkScope>(rules));
}

/** @throws SimulationError `OPTION_INVALID` when the jump is not a finite number. */
export function requireJump(byMs: unknown): void {
  requireOption('a number of ms', ['byMs', byMs], Number.isFinite(byMs));
}

/** @throws SimulationError `OPTION_INVALID` when the value is not a promise, since it would never settle. */
export function requirePromise(value: unknown): void {
  const isPromise = typeof (value as Partial<Promise<unknown>> | undefined)?.then === 'function';
  requireOption('a promise', ['promise', value], isPromise);
}

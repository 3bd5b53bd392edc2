import { isAsyncFunction } from 'node:util/types';
import { type Logger, nearestWord, type OptionRule, option } from '@konsul/runtime/internal';
import type { MergeCheck, SwimDelegate, Veto } from '../core/delegate.js';
import { answerOf, vetoRule } from './hook-answers.js';

type HookName = Exclude<keyof SwimDelegate, 'broadcastQueues'>;

const bytesRule: OptionRule = (value, key) =>
  value === undefined || value === null ? undefined : option.bytes(value, key);
const checkRule: OptionRule = (value, key) =>
  value === undefined ? undefined : option.methods<MergeCheck>('add', 'end')(value, key);

/** The rule for each hook's answer. The answers with the rule `anything` are not used. */
const ANSWERS: Readonly<Record<HookName, OptionRule>> = {
  onMemberEvent: option.anything,
  onUserMessage: option.anything,
  onPingComplete: option.anything,
  onConflict: option.anything,
  mergeRemoteState: option.anything,
  localState: bytesRule,
  ackPayload: bytesRule,
  vetoMerge: vetoRule,
  vetoRequest: vetoRule,
  vetoAlive: vetoRule,
  checkMerge: checkRule,
};
const HOOK_NAMES = Object.keys(ANSWERS) as readonly HookName[];

/** A method whose name is shorter than a hook's by more letters, such as `merge`, is no misspelling. */
const MISSING_LETTER_COUNT_MAX = 4;

const queuesRule: OptionRule = option.rule(
  'a list of BroadcastQueue',
  (value) =>
    value === undefined ||
    (Array.isArray(value) && value.every((queue) => typeof queue?.take === 'function')),
);

/** The rule for the option `delegate`. A delegate may have further fields and methods of its own. */
export const delegateRule: OptionRule = (value, key) => {
  const problem = option.group(value, key);
  if (problem !== undefined) return problem;
  const delegate = value as SwimDelegate;
  return [
    queuesRule(delegate.broadcastQueues, `${key}.broadcastQueues`),
    ...HOOK_NAMES.map((name) => hookProblem(delegate[name], ANSWERS[name], `${key}.${name}`)),
    ...methodNamesOf(delegate).map((name) => spellingProblem(delegate, name, key)),
  ].find((found) => found !== undefined);
};

function hookProblem(hook: unknown, answer: OptionRule, key: string): string | undefined {
  if (hook === undefined || hook === null) return undefined;
  if (answer !== option.anything && isAsyncFunction(hook))
    return `${key} must not be async, since the member needs its answer at once`;
  return option.callback(hook, key);
}

function spellingProblem(delegate: SwimDelegate, name: string, key: string): string | undefined {
  const meant = nearestWord(name, HOOK_NAMES);
  if (meant === undefined || meant in delegate) return undefined;
  if (meant.length - name.length > MISSING_LETTER_COUNT_MAX) return undefined;
  return `there is no hook ${key}.${name}; did you mean ${key}.${meant}?`;
}

function methodNamesOf(object: object | null): string[] {
  if (object === null || object === Object.prototype) return [];
  const own = Object.entries(Object.getOwnPropertyDescriptors(object))
    .filter(([, { value }]) => typeof value === 'function')
    .map(([name]) => name);
  return [...own, ...methodNamesOf(Object.getPrototypeOf(object))];
}

/**
 * Wraps the host's hooks, which get data from peers, so that no peer can stop the member. A hook that
 * throws or gives a wrong answer is logged. A veto then refuses, and any other hook is skipped.
 */
export function guardedDelegate(delegate: SwimDelegate, logger: Logger): SwimDelegate {
  const guarded: Record<string, unknown> = { broadcastQueues: delegate.broadcastQueues };
  for (const name of HOOK_NAMES) {
    const method = delegate[name];
    if (!method) continue;
    const rule = ANSWERS[name];
    const otherwise = rule === vetoRule ? `delegate.${name} could not tell` : undefined;
    const hook = { name: `delegate.${name}`, rule, otherwise, logger };
    guarded[name] = (...values: unknown[]): unknown =>
      answerOf(hook, () => Reflect.apply(method, delegate, values));
  }
  if (delegate.checkMerge) guarded['checkMerge'] = () => guardedCheck(delegate, logger);
  return guarded;
}

function guardedCheck(delegate: SwimDelegate, logger: Logger): MergeCheck {
  const name = 'delegate.checkMerge';
  const refusal = `${name} could not tell`;
  const otherwise = { add: () => refusal, end: () => refusal };
  const check = answerOf<MergeCheck | undefined>({ name, rule: checkRule, otherwise, logger }, () =>
    delegate.checkMerge?.(),
  );
  const vetoOf = (step: string, ask: () => Veto | undefined): Veto | undefined =>
    answerOf({ name: `${name}().${step}`, rule: vetoRule, otherwise: refusal, logger }, ask);
  return {
    add: (member) => vetoOf('add', () => check?.add(member)),
    end: () => vetoOf('end', () => check?.end()),
  };
}

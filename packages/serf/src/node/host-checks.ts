import { type Logger, type OptionRule, option } from '@konsul/runtime/internal';
import type { Veto } from '@konsul/swim/core';
import { answerOf, vetoRule } from '@konsul/swim/internal';
import type { SerfCoreOptions } from '../core/context.js';
import type { SerfMember } from '../core/member.js';
import type { SerfOptions } from '../serf.js';

type HostChecks = Pick<
  SerfCoreOptions,
  'validateMember' | 'validateMerge' | 'validateRequest' | 'onMergeRefused' | 'reapTimeoutMs'
>;

const TIME: OptionRule = option.rule(
  'a number',
  (answer) => typeof answer === 'number' && !Number.isNaN(answer),
);

/**
 * Wraps the host's callbacks so that their errors do not stop the member. If `validateMember` or
 * `validateMerge` throws or returns a wrong type, that counts as a refusal. If `reapTimeoutMs`
 * does, the configured time is used.
 */
export function guardedChecks(options: SerfOptions, logger: Logger): HostChecks {
  const { validateMember, validateMerge, validateRequest, onMergeRefused, reapTimeoutMs } = options;
  const guarded =
    <Subject>(name: string, check: (subject: Subject) => Veto | undefined) =>
    (subject: Subject): Veto | undefined => {
      const question = { name, rule: vetoRule, otherwise: `${name} could not tell`, logger };
      return answerOf(question, () => check(subject));
    };
  const guardedTimeoutMs =
    (
      callback: NonNullable<SerfOptions['reapTimeoutMs']>,
    ): NonNullable<SerfOptions['reapTimeoutMs']> =>
    (member, timeoutMs) => {
      const question = { name: 'reapTimeoutMs', rule: TIME, otherwise: timeoutMs, logger };
      return answerOf(question, () => callback(member, timeoutMs));
    };
  return {
    ...(validateMember && { validateMember: guarded('validateMember', validateMember) }),
    ...(validateMerge && { validateMerge: guarded('validateMerge', validateMerge) }),
    ...(onMergeRefused && {
      onMergeRefused: guarded('onMergeRefused', (members: readonly SerfMember[]) => {
        Promise.resolve(onMergeRefused(members)).catch((error: unknown) =>
          logger.error('onMergeRefused threw', { error }),
        );
        return undefined;
      }),
    }),
    ...(validateRequest && { validateRequest: guarded('validateRequest', validateRequest) }),
    ...(reapTimeoutMs && { reapTimeoutMs: guardedTimeoutMs(reapTimeoutMs) }),
  };
}

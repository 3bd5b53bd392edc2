import { type Logger, type OptionRule, option } from '@konsul/runtime/internal';

/** The rule for the answer of a hook that may refuse members. */
export const vetoRule: OptionRule = option.rule(
  'a string or undefined, or the strings code and reason',
  (answer) => {
    if (answer === undefined || typeof answer === 'string') return true;
    const { code, reason } = Object(answer);
    return typeof code === 'string' && typeof reason === 'string';
  },
);

/** A synchronous hook of the host, and the answer that counts if the hook fails. */
export interface Hook<Answer> {
  readonly name: string;
  readonly rule: OptionRule;
  readonly otherwise: Answer;
  readonly logger: Logger;
}

/** Calls a hook. An error or a wrong answer is logged, so that it does not stop the member. */
export function answerOf<Answer>(hook: Hook<Answer>, ask: () => Answer): Answer {
  const { name, rule, otherwise, logger } = hook;
  try {
    const answer = ask();
    const problem = rule(answer, `what ${name} returns`);
    // Nothing awaits a returned promise, so its rejection would end the process.
    if (answer instanceof Promise)
      answer.catch((error: unknown) => logger.error(`${name} threw`, { error }));
    if (problem === undefined) return answer;
    logger.error(problem);
  } catch (error) {
    logger.error(`${name} threw`, { error });
  }
  return otherwise;
}

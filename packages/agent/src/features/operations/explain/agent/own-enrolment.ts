import { explainNode } from '../explain-node.js';
import { explanationOf } from '../explanation.js';
import type { Explanation } from '../messages.js';
import type { ExplainContext } from './inquiry.js';

/**
 * The answer to every question while the servers refuse to enrol this agent; otherwise undefined.
 * No server can check the caller's token, so it holds no more than the text with which this agent
 * fails the requests of any caller, and so not the name of its node.
 */
export function refusedEnrolment({ local }: ExplainContext): Explanation | undefined {
  const refusal = local.enrolmentRefusal?.();
  if (refusal === undefined) return undefined;
  const name = 'this agent';
  const diagnosis = explainNode({
    name,
    status: 'alive',
    isDiskFull: false,
    isShutOut: true,
    refusals: [refusal],
    checks: [],
  });
  const unchecked = ['the datacenter and its services; ask an agent that has enrolled'];
  const explanation = explanationOf(name, ['node'], [{ ...diagnosis, unchecked }]);
  const causes = explanation.causes.map((cause) => ({ ...cause, text: 'the servers refuse it' }));
  return { ...explanation, causes };
}

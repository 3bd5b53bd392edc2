import { explainNode } from '../explain-node.js';
import { explanationOf } from '../explanation.js';
import type { Explanation } from '../messages.js';
import type { ExplainContext } from './inquiry.js';

/**
 * The answer to every question while the servers refuse to enrol this agent; otherwise undefined.
 * No server can check the caller's token, so it holds no more than the text with which this agent
 * fails the requests of any caller.
 */
export function refusedEnrolment({ local, config }: ExplainContext): Explanation | undefined {
  const refusal = local.enrolmentRefusal?.();
  if (refusal === undefined) return undefined;
  const name = config.nodeName;
  const diagnosis = explainNode({
    name,
    status: 'alive',
    isDiskFull: false,
    isShutOut: true,
    refusals: [refusal],
    checks: [],
  });
  const unchecked = ['the datacenter and its services; ask an agent that has enrolled'];
  return explanationOf(name, ['node'], [{ ...diagnosis, unchecked }]);
}

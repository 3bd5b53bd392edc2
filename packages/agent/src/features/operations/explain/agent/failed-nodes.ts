import { failedNodes } from '../endpoints.js';
import { type Evidence, inWords } from '../explanation.js';
import type { Explanation } from '../messages.js';
import { countOf } from '../verdict.js';
import { gather, type Inquiry } from './inquiry.js';

const SHOWN_COUNT_MAX = 20;

/** Names the failed nodes of a datacenter, except for servers whose failure is explained already. */
export function failedNodesOf(inquiry: Inquiry, { causes }: Explanation): Promise<Evidence> {
  const { context, datacenter } = inquiry;
  return gather(inquiry, `the nodes of ${datacenter}`, async (options) => {
    const reading = { ...options, consistency: 'stale' } as const;
    const { value, isTrimmed } = await context.requester.read(failedNodes, {}, reading);
    const explained = new Set(causes.map(({ subject }) => subject));
    const nodes = value
      .map(({ node }) => node)
      .filter((node) => !explained.has(node) && !explained.has(`${node}.${datacenter}`));
    const evidence = ['the other members get no answer'];
    const restCount = nodes.length - SHOWN_COUNT_MAX;
    return {
      causes: nodes
        .slice(0, SHOWN_COUNT_MAX)
        .map((subject) => inWords({ cause: 'node-failed', subject, evidence })),
      checked: [`whether nodes of ${datacenter} have failed, but none of its services`],
      unchecked: [
        ...(restCount > 0 ? [countOf(restCount, 'more failed node')] : []),
        ...(isTrimmed ? ['nodes that this token may not read'] : []),
      ],
    };
  });
}

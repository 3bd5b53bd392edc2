import type { Requester, RequestOptions } from '../../../request/requester.js';
import { configGet } from './endpoints.js';
import { canonicalContent } from './read-entry.js';
import { lacksSubset, ownDestinationsOf } from './routing-problem.js';
import type { EntryDefinition } from './table.js';

const RESOLVER = 'service-resolver';

/**
 * Tells the writer of a resolver about the first failover target whose subset does not exist. The
 * writer may read the resolvers of all targets, since the write needs that right.
 */
export async function missingSubsetNotice(
  entry: EntryDefinition,
  requester: Requester,
  options: RequestOptions,
): Promise<string | undefined> {
  for (const target of ownDestinationsOf(entry)) {
    const { failoverOf, service: name, ServiceSubset: subset } = target;
    if (failoverOf === undefined || !subset || name === entry.name) continue;
    // The notice is sent as a header, which takes only ASCII.
    const [ofSubset, ofService] = [subset, name].map((one) =>
      String(one)
        .slice(0, 100)
        .replace(/[^ -~]/g, '?'),
    );
    const named = `the subset "${ofSubset}" of "${ofService}"`;
    // The entry is written already, so a failed read must not fail the request.
    const answer = await requester
      .read(configGet, { kind: RESOLVER, name }, options)
      .catch(() => undefined);
    if (answer === undefined) return `${named} could not be looked up`;
    const content = canonicalContent(RESOLVER, answer.value[0]?.content ?? {});
    if (lacksSubset({ kind: RESOLVER, name, content }, target)) {
      return `failover skips ${named} until a ${RESOLVER} defines it`;
    }
  }
  return undefined;
}

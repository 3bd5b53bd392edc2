import { explanationOf, type FullExplanation, withEvidence } from '../explanation.js';
import type { Explanation } from '../messages.js';
import { onlyByDns } from '../service-verdict.js';
import { followLookup, type Lookup } from './follow-lookup.js';
import type { Inquiry } from './inquiry.js';
import { explainRefusedQuery } from './named-query.js';

/**
 * Explains a name that the servers do not know, if its lookup tells more: a resolver can lead it to
 * another service in another datacenter, and a query can fail by its own token.
 */
export async function explainUnknownName(
  inquiry: Inquiry,
  { causes, checked, unchecked }: Explanation,
  lookup: Pick<Lookup, 'dnsName' | 'dial'>,
): Promise<FullExplanation | undefined> {
  const ofQuery = lookup.dnsName && (await explainRefusedQuery(inquiry, lookup.dnsName));
  if (ofQuery) return ofQuery;
  // The token of DNS must not reveal a name that is hidden from the caller.
  if (causes.some(({ cause }) => cause === 'name-hidden')) return undefined;
  const away = { isElsewhere: true, isOnlyInMesh: false, otherPort: undefined };
  const found = await followLookup(inquiry, { ...lookup, ...away });
  if (!found.isResolved) return undefined;
  const verdict = lookup.dnsName === undefined ? onlyByDns() : undefined;
  const diagnosis = { isWorking: true, causes: [], verdict, checked, unchecked };
  const ofNames = { causes: causes.filter(({ cause }) => cause === 'name-missing') };
  return withEvidence(explanationOf(inquiry.name, ['service'], [diagnosis]), [ofNames, found]);
}

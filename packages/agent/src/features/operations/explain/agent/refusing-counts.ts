import { type Clock, timeoutSignal } from '@konsul/runtime/internal';
import type { Requester, RequestOptions } from '../../../../request/requester.js';
import { foldCase } from '../../../../store/byte-string.js';
import { conditionsRefusing } from '../../conditions/endpoints.js';

const TIMEOUT_MS = 1000;

/**
 * Asks the leader how many instances of each service listen only on loopback. If it does not answer,
 * all counts are 0, so that a verdict needs no leader.
 */
export async function refusingCounts(
  { requester, clock }: { readonly requester: Requester; readonly clock: Clock },
  options: RequestOptions,
): Promise<(service: string) => number> {
  const signal = timeoutSignal(clock, TIMEOUT_MS);
  const all = await requester.serve(conditionsRefusing, {}, { ...options, signal }).catch(() => []);
  const counts = new Map<string, number>();
  for (const { service, count } of all)
    counts.set(foldCase(service), count + (counts.get(foldCase(service)) ?? 0));
  return (service) => counts.get(foldCase(service)) ?? 0;
}

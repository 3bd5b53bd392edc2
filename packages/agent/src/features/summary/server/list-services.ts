import { type Clock, paceOf } from '@konsul/runtime';
import { isMalformed } from '../../../store/codec.js';
import { passedOver } from '../../../store/sifted.js';
import type { StateHolder } from '../../../store/state-holder.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import { listServices, type ServiceTags } from '../../catalog/services.js';
import type { KnownSummaries } from '../known-summaries.js';
import { summaryTagsCodec } from '../service-summary.js';

/**
 * Lists the names and tags of all services in this and other datacenters, sorted by name.
 *
 * @param others if undefined, only this datacenter's services are listed.
 */
export async function listServicesOf(
  { holder, clock }: { readonly holder: StateHolder; readonly clock: Clock },
  others: KnownSummaries | undefined,
): Promise<readonly ServiceTags[]> {
  const tagsOf = new Map<string, Set<string>>();
  const pace = paceOf(clock);
  const add = async (found: ServiceTags | typeof passedOver): Promise<void> => {
    if (found !== passedOver) {
      const known = tagsOf.get(found.service) ?? new Set();
      tagsOf.set(found.service, known);
      for (const tag of found.tags) known.add(tag);
    }
    await pace.spend();
  };
  for (const own of listServices(holder.state, ignoredWatches).value) await add(own);
  for (const body of others?.all(clock.nowMs()) ?? []) {
    const read = summaryTagsCodec.decode(body);
    if (!isMalformed(read)) await add(read);
  }
  return [...tagsOf.keys()]
    .sort()
    .map((service) => ({ service, tags: [...(tagsOf.get(service) ?? [])].sort() }));
}

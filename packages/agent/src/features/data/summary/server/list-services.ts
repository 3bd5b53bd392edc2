import { type Clock, paceOf } from '@konsul/runtime/internal';
import type { AclPermissions } from '../../../../request/access-rule.js';
import { isMalformed, type Malformed } from '../../../../store/codec.js';
import { filteredOut } from '../../../../store/filtered.js';
import type { StateHolder } from '../../../../store/state-holder.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { listServices, type ServiceTags, tagFilterOf } from '../../catalog/service-tags.js';
import type { KnownSummaries } from '../known-summaries.js';
import { serviceSummaryCodec, summaryTagsCodec } from '../service-summary.js';

/**
 * Lists the names and tags of all services in this and other datacenters, sorted by name. Tags
 * of instances on nodes that the caller may not read are left out.
 *
 * @param others if undefined, only this datacenter's services are listed.
 */
export async function listServicesOf(
  { holder, clock }: { readonly holder: StateHolder; readonly clock: Clock },
  others: KnownSummaries | undefined,
  may: AclPermissions,
): Promise<readonly ServiceTags[]> {
  const tagsOf = new Map<string, Set<string>>();
  const pace = paceOf(clock, { group: 'foreground' });
  const visible = tagFilterOf(may);
  const add = async (found: ServiceTags | typeof filteredOut): Promise<void> => {
    if (found !== filteredOut) {
      const known = tagsOf.get(found.service) ?? new Set();
      tagsOf.set(found.service, known);
      for (const tag of visible(found).tags) known.add(tag);
    }
    await pace.spend();
  };
  for (const own of listServices(holder.state, ignoredWatches).value) await add(own);
  const mayReadAll = may({ resource: 'node', name: '', access: 'read', isPrefix: true });
  for (const body of others?.all(clock.nowMs()) ?? []) {
    const read = mayReadAll ? summaryTagsCodec.decode(body) : tagsWithNodes(body);
    if (!isMalformed(read)) await add(read);
  }
  return [...tagsOf.keys()]
    .sort()
    .map((service) => ({ service, tags: [...(tagsOf.get(service) ?? [])].sort() }));
}

/** A summary names the nodes of only some instances, so the tags of the others have no node. */
function tagsWithNodes(body: Uint8Array): ServiceTags | Malformed {
  const summary = serviceSummaryCodec.decode(body);
  if (isMalformed(summary)) return summary;
  const listed = summary.instances.map(({ node, service }) => ({
    node: node.node,
    tags: service.tags,
  }));
  return { service: summary.service, tags: summary.tags, instances: () => listed };
}

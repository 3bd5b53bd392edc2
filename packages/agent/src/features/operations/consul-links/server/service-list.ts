import { hasReason } from '../../../../request/request-error.js';
import { isMirrorNode, MIRROR_META, mirrorNodeOf } from '../../../data/catalog/mirror-nodes.js';
import type { TextMap } from '../../../data/catalog/model.js';
import type { ServiceHealth } from '../../../data/catalog/service-health.js';
import type { ServiceTags } from '../../../data/catalog/service-tags.js';
import { metaOf, type Parameters } from './consul-api.js';
import { inParallel } from './in-parallel.js';

/** Half of the connections for lookups, so that one list leaves room for other callers. */
const LOOKUPS_AT_ONCE = 12;

/** Consul's API, for one caller. */
export interface ServiceSource {
  get(path: string, parameters?: Parameters): Promise<unknown>;
  /** The instances of a service, without the mirrored ones. */
  instancesOf(service: string): Promise<readonly ServiceHealth[]>;
}

/** A row of the list of services in Consul's web interface. */
interface Summary {
  readonly Name: string;
  /** Names the peer from which a service is imported. */
  readonly PeerName?: string;
  /** The node of each instance. */
  readonly Nodes?: readonly string[] | null;
  /** Consul 1.7 gives only those of one instance. */
  readonly Tags?: readonly string[] | null;
}

/**
 * Lists Consul's own services with their tags. Its list includes the mirrors, and does not tell
 * whether a mirrored name also has other instances. The summaries tell that for all names at once,
 * and the names that they leave open are looked up.
 */
export async function listServices(
  nodeMeta: TextMap,
  consul: ServiceSource,
): Promise<readonly ServiceTags[]> {
  const tagsByName = async (meta: TextMap): Promise<Map<string, readonly string[]>> => {
    const list = await consul.get('catalog/services', metaOf({ nodeMeta: meta }));
    const entries = Object.entries((list ?? {}) as Record<string, readonly string[] | null>);
    return new Map(entries.map(([name, tags]) => [name, tags ?? []]));
  };
  const found = await tagsByName(nodeMeta);
  const selectsMirrors = Object.entries(nodeMeta).every(([key, text]) => MIRROR_META[key] === text);
  const mirrored = selectsMirrors ? [...(await tagsByName(MIRROR_META))] : [];
  const doubtful = mirrored.filter(([name]) => found.has(name));
  const isSummaryUseful = doubtful.length > LOOKUPS_AT_ONCE && Object.keys(nodeMeta).length === 0;
  const summaries = isSummaryUseful ? await summariesOf(consul) : undefined;
  const tasks = doubtful.map(([name, mirrorTags]) => async (): Promise<void> => {
    const { Nodes, Tags } = summaries?.get(name) ?? {};
    const nodes = Nodes ?? [];
    if (summaries !== undefined && nodes.every(isMirrorNode)) return void found.delete(name);
    if (summaries !== undefined && !nodes.some(isMirrorNode)) {
      if (mirrorTags.every((tag) => Tags?.includes(tag))) return;
      if (nodes.length === 1) return void found.set(name, [...new Set(Tags)]);
    }
    const own = await consul.instancesOf(name);
    if (own.length === 0) found.delete(name);
    else found.set(name, [...new Set(own.flatMap(({ service }) => service.tags))]);
  });
  await inParallel(tasks, LOOKUPS_AT_ONCE);
  return [...found.keys()].sort().map((service) => ({ service, tags: found.get(service) ?? [] }));
}

/** @returns undefined if Consul or a proxy refuses the route, which is no part of the stable API. */
async function summariesOf(consul: ServiceSource): Promise<Map<string, Summary> | undefined> {
  try {
    const filter = `Node.Node not matches "^${mirrorNodeOf('')}"`;
    const list = await consul.get('internal/ui/services', [['filter', filter]]);
    const rows = ((list ?? []) as readonly Summary[]).filter(({ PeerName }) => !PeerName);
    return rows.every((row) => 'Nodes' in row)
      ? new Map(rows.map((row) => [row.Name, row]))
      : undefined;
  } catch (error) {
    if (hasReason(error, 'CANCELLED')) throw error;
    return undefined;
  }
}

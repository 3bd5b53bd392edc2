import type { AclPermissions } from '../../../request/access-rule.js';
import { type ByteString, tableKey } from '../../../store/byte-string.js';
import { type Filtered, filteredOut } from '../../../store/filtered.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import { isSame } from '../../../store/structural-equality.js';
import { SubtreeDigests } from '../../../store/subtree-digests.js';
import type { WatchSet } from '../../../store/watch-set.js';
import type { NodeService } from './model.js';
import { serviceTable } from './table.js';

/** The tags of an instance, and the node whose readers may see them. */
export type TaggedInstance = Pick<NodeService, 'node' | 'tags'>;

/** A service, with the sorted tags of all its instances. */
export interface ServiceTags {
  readonly service: string;
  readonly tags: readonly string[];
  /** The instances that have the tags. Only present on the server that has read the list. */
  instances?(): Iterable<TaggedInstance>;
}

/**
 * Returns a function that leaves out the tags of a service which only instances have whose nodes
 * the caller may not read.
 */
export function tagFilterOf(may: AclPermissions): (found: ServiceTags) => ServiceTags {
  const mayReadAll = may({ resource: 'node', name: '', access: 'read', isPrefix: true });
  const mayReadAny = mayReadAll || may({ resource: 'node', name: '', access: 'read', isAny: true });
  return (found) => {
    const { service, tags } = found;
    if (mayReadAll || found.instances === undefined) return { service, tags };
    if (!mayReadAny) return { service, tags: [] };
    const hidden = new Set(tags);
    for (const { node, tags: own } of found.instances()) {
      if (hidden.size === 0) break;
      if (!own.some((tag) => hidden.has(tag))) continue;
      if (!may({ resource: 'node', name: node, access: 'read' })) continue;
      for (const tag of own) hidden.delete(tag);
    }
    return { service, tags: tags.filter((tag) => !hidden.has(tag)) };
  };
}

/** Like {@link tagFilterOf}. The function returns undefined if the caller may not read the service. */
export function showService(may: AclPermissions): (found: ServiceTags) => ServiceTags | undefined {
  const visible = tagFilterOf(may);
  return (found) =>
    may({ resource: 'service', name: found.service, access: 'read' }) ? visible(found) : undefined;
}

/** Every service with its tags, by name. Names that differ in letter case count separately. */
export function listServices(state: State, watch: WatchSet): QueryAnswer<Filtered<ServiceTags>> {
  watch.addPrefix(serviceTable.treeNames.service, '');
  return { index: tablesIndex(state, serviceTable), value: joinServices(runsOf(state)) };
}

/** Some instances of a service that spell its name alike. */
export interface Part {
  readonly service: string;
  /** The same for all spellings. */
  readonly key: ByteString;
  /** Sorted. */
  readonly tags: readonly string[];
  readonly instances: readonly NodeService[];
}

/** Some neighbouring instances. It is the same object for as long as none of them changes. */
export type Run = readonly Part[];

const cachedRuns = new SubtreeDigests<NodeService, Run>((instances) => {
  const bySpelling = new Map<string, NodeService[]>();
  for (const instance of instances) append(bySpelling, instance.service, instance);
  return Array.from(bySpelling, ([service, own]) => partOf(service, own));
});

/** All instances, by service. */
export function runsOf(state: State): Filtered<Run> {
  return cachedRuns.of(treeOf(state, serviceTable, 'service'));
}

export function partOf(service: string, instances: readonly NodeService[]): Part {
  return { service, key: tableKey(service), tags: tagsOf(instances), instances };
}

function tagsOf(tagged: readonly Pick<Part, 'tags'>[]): string[] {
  const tags = new Set<string>();
  for (const one of tagged) for (const tag of one.tags) tags.add(tag);
  return [...tags].sort();
}

function append<Item>(lists: Map<string, Item[]>, name: string, item: Item): void {
  const list = lists.get(name);
  if (list === undefined) lists.set(name, [item]);
  else list.push(item);
}

/**
 * Instances count as work even if their tags are cached, because {@link tagFilterOf} may visit
 * them. This many of them cost as much as one step of a list.
 */
const STEP_INSTANCE_COUNT = 16;

/**
 * Joins runs into services.
 *
 * @param readsAllNodes - whether the caller's rights spare it the visit of the instances.
 */
export function* joinServices(
  runs: Filtered<Run>,
  readsAllNodes: boolean = false,
): Generator<ServiceTags | typeof filteredOut> {
  let key = '';
  let uncounted = 0;
  const bySpelling = new Map<string, Part[]>();
  for (const run of runs) {
    if (run === filteredOut) {
      yield run;
      continue;
    }
    uncounted += 1;
    for (const part of run) {
      if (part.key !== key) {
        for (const [service, parts] of bySpelling) yield new JoinedParts(service, parts);
        bySpelling.clear();
        key = part.key;
      }
      append(bySpelling, part.service, part);
      uncounted += Math.max(readsAllNodes ? 1 : part.instances.length, part.tags.length);
    }
    for (; uncounted >= STEP_INSTANCE_COUNT; uncounted -= STEP_INSTANCE_COUNT) yield filteredOut;
  }
  for (const [service, parts] of bySpelling) yield new JoinedParts(service, parts);
}

/** Keeps the instances private, so that they count neither for the weight nor the value of an answer. */
class JoinedParts implements ServiceTags {
  readonly service: string;
  readonly tags: readonly string[];
  readonly #parts: readonly Part[];

  constructor(service: string, parts: readonly Part[]) {
    this.service = service;
    const { tags } = parts[0] as Part;
    // Most instances of a service have the same tags.
    this.tags = parts.every((part) => isSame(part.tags, tags)) ? tags : tagsOf(parts);
    this.#parts = parts;
  }

  *instances(): Generator<TaggedInstance> {
    for (const { instances } of this.#parts) yield* instances;
  }
}

import type { AclPermissions } from '../../../request/access-rule.js';
import { tableKey } from '../../../store/byte-string.js';
import { type Filtered, filteredOut, filterMap } from '../../../store/filtered.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import type { CatalogNode, NodeService } from './model.js';
import { nodeTable, serviceTable } from './table.js';

/** A service, with the sorted tags of all its instances. */
export interface ServiceTags {
  readonly service: string;
  readonly tags: readonly string[];
  /** The nodes whose instances have a tag. Only present on the server that has read the list. */
  nodesWith?(tag: string): readonly string[];
}

/** For each tag of a service, the nodes whose instances have it. */
type NodesByTag = Map<string, string[]>;

/** Leaves out the tags that only instances on nodes have which the caller may not read. */
export function visibleTags(found: ServiceTags, may: AclPermissions): ServiceTags {
  const mayRead = (name: string): boolean => may({ resource: 'node', name, access: 'read' });
  const tags = found.tags.filter((tag) => found.nodesWith?.(tag).some(mayRead) ?? true);
  return { service: found.service, tags };
}

/** Every service with its tags, by name. */
export function listServices(
  state: State,
  watch: WatchSet,
  nodeFilter?: (node: CatalogNode) => boolean,
): QueryAnswer<Filtered<ServiceTags>> {
  // Only a filter reads nodes. Without one, do not watch them.
  if (nodeFilter !== undefined) watch.addPrefix(nodeTable.name, '');
  const entries = treeOf(state, serviceTable, 'service').entriesWatched('', watch);
  const instances = filterMap(entries, ({ value }) => {
    if (nodeFilter === undefined) return value;
    const node = treeOf(state, nodeTable).get(tableKey(value.node));
    return node !== undefined && nodeFilter(node) ? value : filteredOut;
  });
  const index =
    nodeFilter === undefined
      ? tablesIndex(state, serviceTable)
      : tablesIndex(state, nodeTable, serviceTable);
  return { index, value: tagsOfServices(instances) };
}

/**
 * Collects the tags of each service from instances that are sorted by service. Names that differ in
 * letter case count as separate services.
 */
function* tagsOfServices(
  instances: Filtered<NodeService>,
): Generator<ServiceTags | typeof filteredOut> {
  let key = '';
  let spellings = new Map<string, NodesByTag>();
  for (const instance of instances) {
    if (instance !== filteredOut) {
      const { service, tags, node } = instance;
      if (!spellings.has(service) && tableKey(service) !== key) {
        yield* listed(spellings);
        spellings = new Map();
        key = tableKey(service);
      }
      const known: NodesByTag = spellings.get(service) ?? new Map();
      spellings.set(service, known);
      for (const tag of tags) {
        const nodes = known.get(tag);
        if (nodes === undefined) known.set(tag, [node]);
        else if (nodes.at(-1) !== node) nodes.push(node);
      }
    }
    yield filteredOut;
  }
  yield* listed(spellings);
}

function listed(tagsByService: ReadonlyMap<string, NodesByTag>): readonly ServiceTags[] {
  return Array.from(tagsByService, ([service, nodes]) => new TagsWithNodes(service, nodes));
}

/** Keeps the nodes private, so that they count neither for the weight nor the value of an answer. */
class TagsWithNodes implements ServiceTags {
  readonly service: string;
  readonly tags: readonly string[];
  readonly #nodes: NodesByTag;

  constructor(service: string, nodes: NodesByTag) {
    this.service = service;
    this.tags = [...nodes.keys()].sort();
    this.#nodes = nodes;
  }

  nodesWith(tag: string): readonly string[] {
    return this.#nodes.get(tag) ?? [];
  }
}

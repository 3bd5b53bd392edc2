import { compileFilter, type Filter } from '../../../kit/filter/filter-expression.js';
import type { AclPermissions } from '../../../request/access-rule.js';
import { Hidden, type ListSharing, type Memo } from '../../../request/lists/sharing.js';
import { RequestError } from '../../../request/request-error.js';
import { tableKey } from '../../../store/byte-string.js';
import { type Filtered, filteredOut } from '../../../store/filtered.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { serviceNodeSchema } from './filter-schemas.js';
import { isVisibleInstance, nodeMetaFilter } from './instance-query.js';
import { isSelective, isTooCostly } from './list-filters.js';
import type { NodesRequest } from './messages.js';
import type { CatalogNode, NodeService } from './model.js';
import {
  joinServices,
  partOf,
  type Run,
  runsOf,
  type ServiceTags,
  showService,
} from './service-tags.js';
import { serviceNodeView } from './service-view.js';
import { checkTable, nodeTable, serviceTable } from './table.js';

/** The memory of the result for one run, and for each instance of a part that matches only partly. */
const RESULT_BYTES = 200;
const INSTANCE_BYTES = 8;
/** A catalogue with no more instances takes one turn of the event loop. */
const SHORT_COUNT_MAX = 256;
/** Some programs watch the index of the plain list, to learn that any instance has changed. */
const INDEX_DELAY_MS_MAX = 30_000;
/** Making the JSON of an instance takes as long as this many steps of a list. */
const VIEW_STEPS = 2;

const READ_ALL = [
  { resource: 'node', name: '', access: 'read', isPrefix: true },
  { resource: 'service', name: '', access: 'read', isPrefix: true },
] as const;

/** The instances of a run that a request selects. */
interface Selected {
  readonly run: Run;
  readonly bytes: number;
  /** Set if the caller may not read an instance, so that the filter was not applied to it. */
  readonly hidden: Hidden | undefined;
  /** The sum of the indexes of the instances' nodes; undefined if the nodes do not matter. */
  readonly nodeIndexes: number | undefined;
  /** The version of the nodes for which that sum was last checked. */
  checkedFor: object;
}

const NO_RUN: Run = [];
const stamps = new WeakMap<object, object>();

/** Shares the list of services among the callers with equal rights. */
export const servicesSharing: ListSharing<NodesRequest, ServiceTags> = {
  nameOf: ({ service }) => service,
  isSelective: () => true,
  indexDelayMsMax: (request) => (isSelective(request) ? Infinity : INDEX_DELAY_MS_MAX),
  summing: {
    demands: READ_ALL,
    isShort: (state) => treeOf(state, serviceTable).size <= SHORT_COUNT_MAX,
    readAs: servicesFor,
  },
};

/** The services that have instances which match a request, for a caller with all rights. */
export function listSelectedServices(
  state: State,
  request: NodesRequest,
  watch: WatchSet,
): QueryAnswer<Filtered<ServiceTags>> {
  const hasFilter = Boolean(request.filter);
  const hasNodes = isSelective(request);
  watch.addPrefix(serviceTable.treeNames.service, '');
  if (hasNodes) watch.addPrefix(nodeTable.name, '');
  // Servers of 0.11 count the checks too, and an index must not fall when a caller changes its server.
  const tables = [
    serviceTable,
    ...(hasNodes ? [nodeTable] : []),
    ...(hasFilter ? [checkTable] : []),
  ];
  const runs = selectedRuns(state, request, {});
  return { index: tablesIndex(state, ...tables), value: joinServices(runs) };
}

function* servicesFor(
  state: State,
  request: NodesRequest,
  may: AclPermissions,
  memo: Memo,
): Generator<ServiceTags | Hidden | typeof filteredOut> {
  const readsAll = READ_ALL.every((demand) => may(demand));
  const isTrusted = may.isUntrusted !== true;
  // Otherwise the rights are applied to the finished list.
  const hidesFirst = Boolean(request.filter) || !isTrusted;
  let hidden: Hidden | undefined;
  const onHidden = (one: Hidden): void => {
    hidden = one.join(hidden);
  };
  const runs = selectedRuns(state, request, {
    may: hidesFirst && !readsAll ? may : undefined,
    memo,
    onHidden,
  });
  const show = showService(may);
  for (const found of joinServices(runs, may(READ_ALL[0]))) {
    if (found === filteredOut) {
      yield found;
      continue;
    }
    const shown = show(found);
    if (shown !== undefined) yield shown;
    if (!isTrusted || shown?.tags.length === found.tags.length) continue;
    yield Hidden.from(
      may,
      (rights) => showService(rights)(found)?.tags.length === found.tags.length,
    );
  }
  if (isTrusted && hidden !== undefined) yield hidden;
}

/** @param caller - without `may`, one with all rights. */
function* selectedRuns(
  state: State,
  request: NodesRequest,
  caller: {
    readonly may?: AclPermissions | undefined;
    readonly memo?: Memo | undefined;
    readonly onHidden?: (hidden: Hidden) => void;
  },
): Generator<Run | typeof filteredOut> {
  if (!isSelective(request)) {
    yield* runsOf(state);
    return;
  }
  const { may, memo, onHidden } = caller;
  const selector = new Selector(state, request, may);
  for (const run of runsOf(state)) {
    if (run === filteredOut) {
      yield run;
      continue;
    }
    let selected = memo?.results.get(run) as Selected | undefined;
    if (selected !== undefined && !selector.isFresh(selected)) {
      if (!(yield* selector.holds(run, selected))) selected = undefined;
    }
    if (selected === undefined) {
      selected = yield* selector.select(run);
      memo?.results.set(run, selected);
    }
    if (memo !== undefined) memo.bytes += selected.bytes;
    if (selected.hidden !== undefined) onHidden?.(selected.hidden);
    yield selected.run;
  }
}

/** Applies one request to the runs of one state. */
class Selector {
  readonly #nodes: { get(key: string): CatalogNode | undefined };
  /** Stands for this version of the nodes, without keeping it in memory. */
  readonly #stamp: object;
  readonly #knownNodes = new Map<string, CatalogNode | undefined>();
  readonly #hasMeta: ((node: CatalogNode) => boolean) | undefined;
  readonly #filter: Filter | undefined;
  readonly #addresses: { readonly isTranslated: boolean };
  readonly #may: AclPermissions | undefined;
  readonly #readsNodes: boolean;

  /** @throws RequestError INVALID if this release cannot read the filter. */
  constructor(state: State, request: NodesRequest, may: AclPermissions | undefined) {
    const filter = request.filter ? compileFilter(request.filter, serviceNodeSchema) : undefined;
    if (filter?.type === 'failure') {
      throw new RequestError('INVALID', filter.message, { reason: 'UNSUPPORTED' });
    }
    this.#nodes = treeOf(state, nodeTable);
    this.#stamp = stamps.get(this.#nodes) ?? {};
    stamps.set(this.#nodes, this.#stamp);
    this.#hasMeta = nodeMetaFilter(request.nodeMeta);
    this.#filter = filter;
    this.#addresses = { isTranslated: request.isTranslated ?? false };
    this.#may = may;
    const isOfNode = (field: string): boolean => !/^(Service|CreateIndex|ModifyIndex)/.test(field);
    // The rights depend on the spelling of a node's name.
    this.#readsNodes = Boolean(may || this.#hasMeta || filter?.fields.some(isOfNode));
  }

  isFresh({ nodeIndexes, checkedFor }: Selected): boolean {
    return nodeIndexes === undefined || checkedFor === this.#stamp;
  }

  /** Whether the nodes of a run are those of an earlier result. The index of a node only rises. */
  *holds(run: Run, selected: Selected): Generator<typeof filteredOut, boolean> {
    let sum = 0;
    for (const { instances } of run) {
      for (const instance of instances) sum += this.#nodeOf(instance)?.modifyIndex ?? 0;
      for (let left = instances.length; left > 0; left -= 8) yield filteredOut;
    }
    if (sum !== selected.nodeIndexes || !Number.isSafeInteger(sum)) return false;
    selected.checkedFor = this.#stamp;
    return true;
  }

  *select(run: Run): Generator<typeof filteredOut, Selected> {
    const steps = this.#filter === undefined ? 1 : VIEW_STEPS * this.#filter.cost;
    const parts = [];
    let hidden: Hidden | undefined;
    let bytes = RESULT_BYTES;
    let nodeIndexes = 0;
    let readsNodes = this.#readsNodes;
    for (const part of run) {
      const matching: NodeService[] = [];
      for (const service of part.instances) {
        const node = this.#nodeOf(service);
        // An import may bring an instance before its node.
        readsNodes ||= node === undefined;
        nodeIndexes += node?.modifyIndex ?? 0;
        const verdict = node !== undefined && this.#judge(node, service);
        if (verdict === true) matching.push(service);
        else if (verdict !== false) hidden = verdict.join(hidden);
        for (let left = verdict instanceof Hidden ? 1 : steps; left > 0; left -= 1)
          yield filteredOut;
      }
      if (matching.length === part.instances.length) parts.push(part);
      else if (matching.length > 0) {
        parts.push(partOf(part.service, matching.slice()));
        bytes += RESULT_BYTES + INSTANCE_BYTES * matching.length;
      }
    }
    return {
      run: parts.length === 0 ? NO_RUN : parts.slice(),
      bytes,
      hidden,
      nodeIndexes: readsNodes ? nodeIndexes : undefined,
      checkedFor: this.#stamp,
    };
  }

  /** @throws RequestError INVALID, so that the caller's agent applies the filter. */
  #judge(node: CatalogNode, service: NodeService): boolean | Hidden {
    if (this.#hasMeta?.(node) === false) return false;
    const instance = { node, service };
    const may = this.#may;
    if (may !== undefined && !isVisibleInstance(instance, may)) {
      return Hidden.from(may, (rights) => isVisibleInstance(instance, rights));
    }
    if (this.#filter !== undefined && isTooCostly(this.#filter, instance)) {
      const text = 'the filter is too costly for a server; simplify it';
      throw new RequestError('INVALID', text, { reason: 'UNSUPPORTED' });
    }
    return this.#filter?.matches(serviceNodeView(instance, this.#addresses)) ?? true;
  }

  #nodeOf({ node: name }: NodeService): CatalogNode | undefined {
    const known = this.#knownNodes.get(name);
    if (known !== undefined) return known;
    const node = this.#nodes.get(tableKey(name));
    this.#knownNodes.set(name, node);
    return node;
  }
}

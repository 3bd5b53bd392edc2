import {
  type Edit,
  editBelow,
  type ListEditing,
  type ListSharing,
} from '../../../request/lists/sharing.js';
import { type ByteString, tableKey } from '../../../store/byte-string.js';
import { type Filtered, filterMap, keep } from '../../../store/filtered.js';
import { type State, treeOf } from '../../../store/state.js';
import { checkSchema } from '../catalog/filter-schemas.js';
import { nodeMetaFilter } from '../catalog/instance-query.js';
import { filteringOf, isSelective } from '../catalog/list-filters.js';
import type { ChecksRequest } from '../catalog/messages.js';
import type { CheckStatus, HealthCheck, TextMap } from '../catalog/model.js';
import { isByDistance } from '../catalog/node-order.js';
import { checkView } from '../catalog/node-views.js';
import { checkTable, nodeTable } from '../catalog/table.js';

/** The checks whose keys in one tree are `prefix`, followed by their node and id. */
interface CheckRange {
  /** Absent: the primary key. */
  readonly by?: 'service' | 'status';
  readonly prefix: ByteString;
  /** Absent: all nodes. */
  readonly node?: string;
  readonly nodeMeta: TextMap;
}

function nameOf({ node, checkId }: HealthCheck): string {
  return `${node}/${checkId}`;
}

export function isStatus(name: string): name is CheckStatus | 'any' {
  return ['any', 'passing', 'warning', 'critical'].includes(name);
}

/** Leaves out the checks of nodes that lack some of the metadata. */
export function onNodesWith(
  state: State,
  nodeMeta: TextMap,
  checks: Filtered<HealthCheck>,
): Filtered<HealthCheck> {
  const isWanted = nodeMetaFilter(nodeMeta);
  if (isWanted === undefined) return checks;
  const nodes = treeOf(state, nodeTable);
  return keep(checks, (check) => {
    const node = nodes.get(tableKey(check.node));
    return node !== undefined && isWanted(node);
  });
}

/** @param rangeOf - returns undefined for a list that is always empty. */
function editingOf<Request>(
  rangeOf: (request: Request) => CheckRange | undefined,
): ListEditing<Request, HealthCheck> {
  return {
    positionOf: ({ node, checkId }) => tableKey(node, checkId),
    editors(state, request) {
      const range = rangeOf(request);
      if (range === undefined) return {};
      const { by, prefix, node, nodeMeta } = range;
      const tree = treeOf(state, checkTable, by);
      const wanted = node === undefined ? prefix : prefix + tableKey(node);
      const below = (position: ByteString): Edit<HealthCheck> =>
        editBelow(position, () => {
          const checks = filterMap(tree.entries(prefix + position), ({ value }) => value);
          return onNodesWith(state, nodeMeta, checks);
        });
      const hasMeta = Object.keys(nodeMeta).length > 0;
      return {
        [tree.name]: (key) =>
          key.startsWith(wanted) ? below(key.slice(prefix.length)) : undefined,
        [nodeTable.name]: (key) => (hasMeta ? below(key) : undefined),
      };
    },
  };
}

function sharingOf(
  rangeOf: (request: ChecksRequest) => CheckRange | undefined,
): ListSharing<ChecksRequest, HealthCheck> {
  return {
    nameOf,
    isUnwatched: isByDistance,
    isSelective,
    filtering: filteringOf(checkSchema, checkView),
    editing: editingOf(rangeOf),
  };
}

export const nodeChecksSharing: ListSharing<{ readonly name: string }, HealthCheck> = {
  nameOf,
  editing: editingOf(({ name }) => ({ prefix: '', node: name, nodeMeta: {} })),
};

export const serviceChecksSharing: ListSharing<ChecksRequest, HealthCheck> = sharingOf(
  ({ name, nodeMeta }) =>
    name === '' ? undefined : { by: 'service', prefix: tableKey(name), nodeMeta },
);

export const checksInStateSharing: ListSharing<ChecksRequest, HealthCheck> = sharingOf(
  ({ name, nodeMeta }) => {
    if (!isStatus(name)) return undefined;
    if (name === 'any') return { prefix: '', nodeMeta };
    return { by: 'status', prefix: tableKey(name), nodeMeta };
  },
);

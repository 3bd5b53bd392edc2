import { editAt, type ListSharing } from '../../../request/lists/sharing.js';
import { tableKey } from '../../../store/byte-string.js';
import { treeOf } from '../../../store/state.js';
import { nodeSchema } from './filter-schemas.js';
import { nodeMetaFilter } from './instance-query.js';
import { filteringOf, isSelective } from './list-filters.js';
import type { NodesRequest } from './messages.js';
import type { CatalogNode } from './model.js';
import { isByDistance } from './node-order.js';
import { nodeView } from './node-views.js';
import { nodeTable } from './table.js';

export const nodesSharing: ListSharing<NodesRequest, CatalogNode> = {
  nameOf: ({ node }) => node,
  isUnwatched: isByDistance,
  isSelective,
  filtering: filteringOf(nodeSchema, nodeView),
  editing: {
    positionOf: ({ node }) => tableKey(node),
    editors(state, { nodeMeta }) {
      const isWanted = nodeMetaFilter(nodeMeta) ?? (() => true);
      const listed = (key: string): CatalogNode | undefined => {
        const node = treeOf(state, nodeTable).get(key);
        return node !== undefined && isWanted(node) ? node : undefined;
      };
      return { [nodeTable.name]: (key) => editAt(key, () => listed(key)) };
    },
  },
};

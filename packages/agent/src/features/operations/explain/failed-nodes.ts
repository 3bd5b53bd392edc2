import { tableKey } from '../../../store/byte-string.js';
import { type Filtered, filteredOut, filterMap } from '../../../store/filtered.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { SERF_CHECK_ID } from '../../data/catalog/reserved-names.js';
import { checkTable } from '../../data/catalog/table.js';

export interface FailedNode {
  readonly node: string;
}

/** The nodes whose agents have failed without leaving. */
export function listFailedNodes(state: State, watch: WatchSet): QueryAnswer<Filtered<FailedNode>> {
  watch.addPrefix(checkTable.name, '');
  const critical = treeOf(state, checkTable, 'status').entries(tableKey('critical'));
  return {
    index: tablesIndex(state, checkTable),
    value: filterMap(critical, ({ value: { checkId, node } }) =>
      checkId === SERF_CHECK_ID ? { node } : filteredOut,
    ),
  };
}

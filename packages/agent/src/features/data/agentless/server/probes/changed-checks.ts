import { type ByteString, tableKey } from '../../../../../store/byte-string.js';
import { type State, treeOf } from '../../../../../store/state.js';
import type { TouchedKeys } from '../../../../../store/watch-set.js';
import { isMarkedExternal } from '../../../catalog/agentless-nodes.js';
import { SERF_CHECK_ID } from '../../../catalog/reserved-names.js';
import { checkTable, nodeTable } from '../../../catalog/table.js';
import { instanceTable } from '../../table.js';
import type { CheckName } from './probed-check.js';

const SERF_CHECK_KEY = tableKey(SERF_CHECK_ID);

/**
 * The checks that a change of the state may have added, changed or removed; all checks if `touched` is
 * undefined. It yields undefined for a node without any, so that the caller can pause. The checks of a
 * node that has ceased to be external are missing.
 */
export function* changedChecks(
  state: State,
  touched: readonly TouchedKeys[] | undefined,
  withExternal: boolean,
): Generator<CheckName | undefined> {
  const instanceChecks = treeOf(state, instanceTable, 'check');
  if (touched === undefined) {
    for (const { key } of instanceChecks.entries()) yield { isExternal: false, key };
    if (withExternal)
      for (const { key } of treeOf(state, nodeTable).entries()) yield* ofNode(state, key);
    return;
  }
  for (const { table, keys } of touched) {
    if (table === instanceChecks.name) for (const key of keys) yield { isExternal: false, key };
    if (!withExternal) continue;
    if (table === nodeTable.name) for (const key of keys) yield* ofNode(state, key);
    if (table !== checkTable.name) continue;
    for (const key of keys) {
      // A node becomes external when its agent is gone.
      if (key.endsWith(`\0${SERF_CHECK_KEY}`))
        yield* ofNode(state, key.slice(0, -SERF_CHECK_KEY.length));
      else yield { isExternal: true, key };
    }
  }
}

/** Whether {@link changedChecks} can find anything in a change. */
export function touchesChecks(touched: readonly TouchedKeys[], withExternal: boolean): boolean {
  const tables = withExternal ? [instanceTable, nodeTable, checkTable] : [instanceTable];
  return touched.some(({ table }) => tables.some(({ name }) => name === table));
}

function* ofNode(state: State, nodeKey: ByteString): Generator<CheckName | undefined> {
  yield undefined;
  if (!isMarkedExternal(treeOf(state, nodeTable).get(nodeKey))) return;
  for (const { key } of treeOf(state, checkTable).entries(nodeKey)) yield { isExternal: true, key };
}

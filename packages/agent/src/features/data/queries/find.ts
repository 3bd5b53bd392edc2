import { tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { GLOBAL_QUERIES, globalQueryKey, type PreparedQuery, queryTable } from './table.js';

/** Maximum length of a template's prefix that is looked up. No DNS name is longer. */
const PREFIX_LENGTH_MAX = 512;

/** The query with an id, global or not. */
export function queryOfId(state: State, id: string): PreparedQuery | undefined {
  const own = treeOf(state, queryTable).get(tableKey(id));
  if (own !== undefined) return own;
  const [global] = treeOf(state, queryTable, 'globalId').entries(tableKey(id));
  return global?.value;
}

/**
 * Finds a query by its id or by its exact name. If there is none, finds the template whose name is
 * the longest prefix of the given name. A query of this datacenter wins over a global one with the
 * same name.
 *
 * @returns an error text if the id belongs to a template, since templates can be found only by
 * name.
 */
export function findQuery(
  state: State,
  idOrName: string,
  watch: WatchSet,
): PreparedQuery | string | undefined {
  watch.addPrefix(queryTable.name, '');
  const queries = treeOf(state, queryTable);
  const byId = queryOfId(state, idOrName);
  if (byId !== undefined) {
    return byId.template.type === ''
      ? byId
      : 'prepared query templates can only be resolved up by name, not by ID';
  }
  const byName =
    treeOf(state, queryTable, 'name').get(tableKey(idOrName)) ??
    queries.get(globalQueryKey(idOrName));
  if (byName !== undefined) return byName;
  const templates = treeOf(state, queryTable, 'template');
  if (templates.size + queries.count(GLOBAL_QUERIES) === 0) return undefined;
  for (let length = Math.min(idOrName.length, PREFIX_LENGTH_MAX); length >= 0; length -= 1) {
    const prefix = idOrName.slice(0, length);
    const template = templates.get(tableKey(prefix)) ?? queries.get(globalQueryKey(prefix));
    if (template !== undefined && template.template.type !== '') return template;
  }
  return undefined;
}

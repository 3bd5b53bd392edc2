import type { State } from '../../../store/state.js';
import { ignoredWatches, type WatchSet } from '../../../store/watch-set.js';
import { findQuery } from './find.js';
import type { ResolvedQuery, ResolveRequest } from './messages.js';
import { renderQuery } from './template.js';

/** Finds the query for an id or a name, and fills in its template. */
export function resolveQuery(
  state: State,
  { idOrName, segment }: ResolveRequest,
  watch: WatchSet = ignoredWatches,
): ResolvedQuery {
  const found = findQuery(state, idOrName, watch);
  const query = typeof found === 'object' ? renderQuery(found, { name: idOrName, segment }) : found;
  return typeof query === 'string' ? { query: undefined, problem: query } : { query, problem: '' };
}

import { itemKinds } from '@konsul/replicator/core/internal';
import { recordKind } from '../../global/federation/record-kind.js';
import type { GlobalKind } from '../../global-kind.js';
import {
  GLOBAL_QUERIES,
  isNameless,
  type PreparedQuery,
  queryDefinitionCodec,
  queryTable,
} from './table.js';
import { definitionView } from './views.js';

/** Prepared queries that exist in all datacenters. */
export const globalQueries: GlobalKind<PreparedQuery> = recordKind({
  number: itemKinds.preparedQuery,
  place: 2,
  format: 2,
  prefix: GLOBAL_QUERIES,
  table: queryTable,
  content: queryDefinitionCodec,
  // Validate only what every release validates, so that datacenters on different releases store the
  // same items. Other errors are reported when the query runs.
  problemOf: ({ session }) => (session === '' ? undefined : 'a session belongs to one datacenter'),
  // A query without a name needs no right: knowing its id is enough to write it.
  demands: (query) =>
    isNameless(query) ? [] : [{ resource: 'query', name: query.name, access: 'write' }],
  view: definitionView,
});

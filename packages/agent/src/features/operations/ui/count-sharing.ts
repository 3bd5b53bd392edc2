import type { NoRequest } from '../../../kit/plain-codecs.js';
import type { AclDemand, AclPermissions } from '../../../request/access-rule.js';
import { Hidden, type ListSharing } from '../../../request/lists/sharing.js';
import { type Filtered, filteredOut } from '../../../store/filtered.js';
import { type State, treeOf } from '../../../store/state.js';
import { checkTable, nodeTable, serviceTable } from '../../data/catalog/table.js';

/** A catalog with no more rows in any table takes one turn of the event loop. */
const SHORT_COUNT_MAX = 256;

const READ_ALL: readonly AclDemand[] = [
  { resource: 'node', name: '', access: 'read', isPrefix: true },
  { resource: 'service', name: '', access: 'read', isPrefix: true },
];

/** Describes a list whose items count instances, so that each caller gets the counts of those that it may read. */
export function countSharing<Item>(
  nameOf: (item: Item) => string,
  readAs: (state: State, may: AclPermissions) => Filtered<Item | Hidden>,
): ListSharing<NoRequest, Item> {
  return {
    nameOf,
    summing: {
      demands: READ_ALL,
      isShort: (state) =>
        treeOf(state, nodeTable).size <= SHORT_COUNT_MAX &&
        treeOf(state, serviceTable).size <= SHORT_COUNT_MAX &&
        treeOf(state, checkTable).size <= SHORT_COUNT_MAX,
      readAs: (state, _request, may) => readAs(state, may),
    },
  };
}

/** The permissions by which a list is read for callers that may read the whole catalog. */
export const mayReadAll: AclPermissions = () => true;

/** Stands for a row that the caller may not read. An untrusted caller must not learn of it. */
export function hiddenBy(may: AclPermissions, demand: AclDemand): Hidden | typeof filteredOut {
  return may.isUntrusted === true ? filteredOut : Hidden.from(may, (rights) => rights(demand));
}

export function toRead(resource: 'node' | 'service', name: string): AclDemand {
  return { resource, name, access: 'read' };
}

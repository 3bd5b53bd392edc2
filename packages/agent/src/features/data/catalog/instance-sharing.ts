import type { FilterField } from '../../../kit/filter/filter-schema.js';
import { type Edit, editBelow, type ListSharing } from '../../../request/lists/sharing.js';
import { type ByteString, tableKey } from '../../../store/byte-string.js';
import type { Filtered } from '../../../store/filtered.js';
import { type State, treeOf } from '../../../store/state.js';
import { serviceHealthSchema, serviceNodeSchema } from './filter-schemas.js';
import { serviceQueryOf } from './instance-query.js';
import { filteringOf, isSelective } from './list-filters.js';
import type { ServiceRequest } from './messages.js';
import { isByDistance } from './node-order.js';
import { serviceHealthView } from './node-views.js';
import type { AddressView } from './reachable-address.js';
import type { ServiceHealth } from './service-health.js';
import { serviceNodeView } from './service-view.js';
import { instancesAmong, nearestWithChecks, type ServiceInstance } from './services.js';
import { checkTable, nodeTable, serviceTable } from './table.js';

/** The key by which a list finds its instances: their own service, or the one that they serve. */
type ListedBy = 'service' | 'connect';

interface ItemForm<Item> {
  readonly schema: FilterField;
  readonly viewOf: (item: Item, addresses: AddressView) => unknown;
  readonly hasChecks: boolean;
  itemsOf(state: State, found: Filtered<ServiceInstance>, request: ServiceRequest): Filtered<Item>;
}

/** Shares a list of instances with their nodes. */
export function instanceSharing(by: ListedBy): ListSharing<ServiceRequest, ServiceInstance> {
  return sharingOf<ServiceInstance>(by, {
    schema: serviceNodeSchema,
    viewOf: serviceNodeView,
    hasChecks: false,
    itemsOf: (_, found) => found,
  });
}

/** Shares a list of instances with their nodes and checks. */
export function healthSharing(by: ListedBy): ListSharing<ServiceRequest, ServiceHealth> {
  return sharingOf<ServiceHealth>(by, {
    schema: serviceHealthSchema,
    viewOf: serviceHealthView,
    hasChecks: true,
    itemsOf: nearestWithChecks,
  });
}

function sharingOf<Item extends ServiceInstance>(
  by: ListedBy,
  { schema, viewOf, hasChecks, itemsOf }: ItemForm<Item>,
): ListSharing<ServiceRequest, Item> {
  return {
    nameOf: ({ service }) => `${service.node}/${service.id}`,
    isUnwatched: isByDistance,
    isSelective,
    filtering: filteringOf(schema, viewOf),
    editing: {
      positionOf: ({ service }) => tableKey(service.node, service.id),
      editors(state, request) {
        const tree = treeOf(state, serviceTable, by);
        const name = tableKey(request.service);
        const query = serviceQueryOf(request);
        const below = (prefix: ByteString): Edit<Item> =>
          editBelow(prefix, () =>
            itemsOf(state, instancesAmong(state, tree.entries(name + prefix), query), request),
          );
        /** An instance that has left the list has its own edit. */
        const ifListed = (prefix: ByteString): Edit<Item> | undefined =>
          tree.count(name + prefix) === 0 ? undefined : below(prefix);
        return {
          [tree.name]: (key) => (key.startsWith(name) ? below(key.slice(name.length)) : undefined),
          [nodeTable.name]: ifListed,
          [checkTable.treeNames.instance]: (key) =>
            hasChecks ? ifListed(subjectOf(key)) : undefined,
        };
      },
    },
  };
}

/** The position of the instance that a check belongs to, or that of its node if it has none. */
function subjectOf(checkKey: ByteString): ByteString {
  const nodeEnd = checkKey.indexOf('\0') + 1;
  const instanceEnd = checkKey.indexOf('\0', nodeEnd) + 1;
  return checkKey.slice(0, instanceEnd === nodeEnd + 1 ? nodeEnd : instanceEnd);
}

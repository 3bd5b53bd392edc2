import { compileFilter } from '../../../kit/filter/filter-expression.js';
import type { FilterField } from '../../../kit/filter/filter-schema.js';
import type { ListFiltering } from '../../../request/lists/sharing.js';
import type { NodesRequest } from './messages.js';
import type { AddressView } from './reachable-address.js';

/** Applies the filter of a request to the JSON that the caller's agent will make of each item. */
export function filteringOf<Request extends NodesRequest, Item>(
  schema: FilterField,
  viewOf: (item: Item, addresses: AddressView) => unknown,
): ListFiltering<Request, Item> {
  return {
    without(request) {
      if (!request.filter) return undefined;
      const { filter: _, isTranslated: __, ...others } = request;
      return others as Request;
    },
    compile({ filter: expression, isTranslated = false }) {
      const filter = expression ? compileFilter(expression, schema) : undefined;
      if (filter?.type !== 'filter') return undefined;
      const addresses = { isTranslated };
      return { cost: filter.cost, matches: (item) => filter.matches(viewOf(item, addresses)) };
    },
  };
}

/** Whether a request has a filter or asks for metadata of nodes. */
export function isSelective({ filter, nodeMeta }: NodesRequest): boolean {
  return Boolean(filter) || Object.keys(nodeMeta).length > 0;
}

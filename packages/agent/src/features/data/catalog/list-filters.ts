import { compileFilter, type Filter } from '../../../kit/filter/filter-expression.js';
import type { FilterField } from '../../../kit/filter/filter-schema.js';
import type { ListFiltering } from '../../../request/lists/sharing.js';
import { PART_WEIGHT_MAX, weightOf } from '../../../request/weight.js';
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
      const matches = (item: Item): boolean =>
        isTooCostly(filter, item) || filter.matches(viewOf(item, addresses));
      return { cost: filter.cost, matches };
    },
  };
}

/**
 * Whether the test of one item could stall a server, since it cannot be cut into turns. The caller's
 * agent then has to make that test.
 */
export function isTooCostly({ cost }: Pick<Filter, 'cost'>, item: unknown): boolean {
  const weightMax = (2 * PART_WEIGHT_MAX) / cost;
  return cost > 1 && weightOf(item, weightMax) > weightMax;
}

/** Whether a request has a filter or asks for metadata of nodes. */
export function isSelective({ filter, nodeMeta }: NodesRequest): boolean {
  return Boolean(filter) || Object.keys(nodeMeta).length > 0;
}

import { type CompiledFilter, compileFilter } from '../../../kit/filter/filter-expression.js';
import type { FilterField } from '../../../kit/filter/filter-schema.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { HttpConfig } from '../../../kit/http/route.js';
import type { NodesRequest } from './messages.js';
import type { TextMap } from './model.js';

/**
 * Reads from the URL's query which items to list, and in what order. The route must still apply the
 * filter to the answer, which may come from Consul.
 */
export function nodesRequestOf(request: ApiRequest, config: HttpConfig): NodesRequest {
  const nodes = { nodeMeta: nodeMetaOf(request), near: nearOf(request, config) };
  const filter = request.text('filter');
  return filter === '' ? nodes : { filter, isTranslated: isTranslated(request, config), ...nodes };
}

function nodeMetaOf(request: ApiRequest): TextMap {
  const pairs = request.query.getAll('node-meta').map((pair): [string, string] => {
    const at = pair.indexOf(':');
    return at < 0 ? [pair, ''] : [pair.slice(0, at), pair.slice(at + 1)];
  });
  return Object.fromEntries(pairs);
}

/**
 * The node by whose distance the answer is sorted; empty for no such sorting. It is empty for
 * requests to other datacenters, because distances are known only within this one.
 */
function nearOf(request: ApiRequest, config: HttpConfig): string {
  if (isElsewhere(request, config)) return '';
  const near = request.text('near');
  return near === '_agent' ? config.nodeName : near;
}

/** Whether a request is for another datacenter than this agent's. */
function isElsewhere(request: ApiRequest, config: HttpConfig): boolean {
  const { datacenter } = request;
  return datacenter !== '' && datacenter !== config.datacenter;
}

/**
 * Whether to answer with WAN addresses: the request is for another datacenter, and
 * `translate_wan_addrs` is on.
 */
export function isTranslated(request: ApiRequest, config: HttpConfig): boolean {
  return config.translateWanAddresses && isElsewhere(request, config);
}

/** The filter of a list request. */
export interface ListFilter {
  /** Whether the request has a filter. Without one, everything matches. */
  readonly isActive: boolean;
  /** See `Filter`. */
  readonly cost: number;
  matches(view: unknown): boolean;
  list<View>(views: readonly View[]): readonly View[];
}

/**
 * Compiles the request's filter. Do this before reading any data, so that an invalid filter is
 * refused at once.
 *
 * @throws HttpError 400 for an invalid filter.
 */
export function filterOf(request: ApiRequest, schema: FilterField): ListFilter {
  const expression = request.text('filter');
  if (expression === '') {
    return {
      isActive: false,
      cost: 1,
      matches: () => true,
      list: (views) => views,
    };
  }
  const filter: CompiledFilter = compileFilter(expression, schema);
  if (filter.type === 'failure') throw new HttpError(400, filter.message);
  const { matches, cost } = filter;
  return {
    isActive: true,
    cost,
    matches,
    list: (views) => views.filter(matches),
  };
}

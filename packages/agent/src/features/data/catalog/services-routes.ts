import { answerGathered, answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { asMap, json, jsonList } from '../../../kit/http/api-response.js';
import { ERROR_HEADER, HttpError } from '../../../kit/http/http-error.js';
import { inTurns, slicesOf } from '../../../kit/http/sliced-list.js';
import type { AnswerTo } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { catalogFilterServices, catalogListServices, internalNodeDump } from './endpoints.js';
import { serviceNodeSchema } from './filter-schemas.js';
import { answerServicesEverywhere } from './global-view.js';
import { filterOf, isTranslated, nodesRequestOf } from './list-query.js';
import type { ServiceTags } from './service-tags.js';
import { serviceNodeView } from './service-view.js';
import type { ServiceInstance } from './services.js';

type Services = AnswerTo<'GET /v1/catalog/services'>;

/**
 * Lists the services. A filter applies to their instances; the answer then has only the names and
 * tags of matching instances.
 */
export async function listServices(context: RouteContext, request: ApiRequest): Promise<Services> {
  if (request.datacenter === '*') return await answerServicesEverywhere(context, request);
  const filter = filterOf(request, serviceNodeSchema);
  const read = { query: nodesRequestOf(request, context.config), ofPeer: {}, isDiscovery: true };
  if (!filter.isActive) {
    return await answerRead(context, request, {
      ...read,
      endpoint: catalogListServices,
      answer: (services) =>
        asMap(json(services.map(({ service, tags }) => [service, tags] as const))),
    });
  }
  const tagsOf = new Map<string, Set<string>>();
  const add = (found: ServiceTags): void => {
    const tags = tagsOf.get(found.service) ?? new Set();
    tagsOf.set(found.service, tags);
    for (const tag of found.tags) tags.add(tag);
  };
  const answer = (): Services => {
    const names = [...tagsOf.keys()].sort();
    return asMap(jsonList(names, (name) => [name, [...(tagsOf.get(name) ?? [])].sort()] as const));
  };
  const startedAtMs = context.clock.nowMs();
  try {
    const gather = (services: readonly ServiceTags[]): void => services.forEach(add);
    const endpoint = catalogFilterServices;
    return await answerGathered(context, request, { ...read, endpoint, gather, answer });
  } catch (error) {
    if (!isUnsupported(error)) throw error;
  }
  // The filter is too costly for a server.
  const addresses = { isTranslated: isTranslated(request, context.config) };
  return await answerGathered(context, request, {
    ...read,
    endpoint: internalNodeDump,
    waitedMs: context.clock.nowMs() - startedAtMs,
    async gather(dumps) {
      const all = dumps.flatMap(({ node, services }) =>
        services.map((service) => ({ node, service })),
      );
      const slices = slicesOf(all, filter.cost);
      for await (const some of inTurns<ServiceInstance>(slices, context.turns, request.signal)) {
        for (const one of some)
          if (filter.matches(serviceNodeView(one, addresses))) add(one.service);
      }
    },
    answer,
  });
}

/** Whether a read has failed because an agent on its way cannot serve it. */
export function isUnsupported(error: unknown): boolean {
  return error instanceof HttpError && error.headers[ERROR_HEADER] === 'UNSUPPORTED';
}

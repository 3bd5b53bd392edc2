import type * as api from '@konsul/client/api';
import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { json } from '../../../kit/http/api-response.js';
import { readMetadata } from '../../../kit/http/read-metadata.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import { isLeftOut } from '../../links/areas/trust.js';
import type { RouteContext } from '../../route-context.js';
import { catalogDatacenters } from '../catalog/endpoints.js';
import { type CatalogUsage, operatorUsage } from './endpoints.js';

/** Routes that report how many objects the catalogue contains. */
export function usageRoutes(context: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/operator/usage',
      summary: 'How many nodes, services and instances the catalog holds.',
      methods: { GET: (request) => showUsage(context, request) },
    },
  ];
}

async function showUsage(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/operator/usage'>> {
  const datacenter = request.datacenter || context.config.datacenter;
  const others = request.isOn('global') ? await usageElsewhere(context, request, datacenter) : {};
  return await answerRead(context, request, {
    endpoint: operatorUsage,
    query: {},
    answer: (usage, read) =>
      json({
        Usage: { ...others, [datacenter]: usageView(usage) },
        ...(read === undefined ? {} : readMetadata(read, request)),
        ResultsFilteredByACLs: request.isTrimmed,
      }),
  });
}

/** The usage of other datacenters. As in Consul, unreachable datacenters are left out. */
async function usageElsewhere(
  { requester }: RouteContext,
  request: ApiRequest,
  own: string,
): Promise<api.OperatorUsage['Usage']> {
  const { options } = request;
  const known = await requester.serve(catalogDatacenters, {}, options);
  const asked = known.filter((datacenter) => datacenter !== own);
  const answers = await Promise.allSettled(
    asked.map((datacenter) =>
      requester.read(operatorUsage, {}, { ...options, datacenter, isOverview: true }),
    ),
  );
  for (const [at, answer] of answers.entries()) {
    if (answer.status === 'rejected' && isLeftOut(answer.reason))
      request.leaveOut(asked[at] ?? '', answer.reason);
  }
  const entries = answers.flatMap((answer, at) =>
    answer.status === 'fulfilled'
      ? [[asked[at] ?? '', usageView(answer.value.value)] as const]
      : [],
  );
  return Object.fromEntries(entries);
}

function usageView(usage: CatalogUsage): api.ServiceUsage {
  return {
    Nodes: usage.nodeCount,
    Services: usage.serviceCount,
    ServiceInstances: usage.instanceCount,
    ConnectServiceInstances: Object.fromEntries(
      usage.kinds.map(({ kind, instanceCount }) => [kind, instanceCount]),
    ),
    BillableServiceInstances: usage.ordinaryInstanceCount,
  };
}

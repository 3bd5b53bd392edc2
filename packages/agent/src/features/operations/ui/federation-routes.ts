import type * as api from '@konsul/client/api';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { RequestOptions } from '../../../request/requester.js';
import { catalogDatacenters } from '../../data/catalog/endpoints.js';
import { federationStatus } from '../../global/federation/endpoints.js';
import { reachList } from '../../links/reach/endpoints.js';
import type { RouteContext } from '../../route-context.js';
import { autopilotState } from '../autopilot/endpoints.js';
import type { ExplainContext } from '../explain/agent/inquiry.js';
import { spareCountOf } from '../explain/datacenter-verdict.js';
import { verdictView } from '../explain/explanation.js';
import { lostServers } from '../explain/lost-servers.js';
import { statusLeader } from '../operator/endpoints.js';
import { serviceJudge } from './agent/judge-services.js';
import { uiServices } from './endpoints.js';
import { mapPart, part, partOptions } from './part-views.js';
import { countedServiceView, globalDataView, groupVerdictView } from './views.js';

/**
 * The routes that ask every datacenter at once, with the caller's token. A datacenter that is slow,
 * refuses the token or must not get it spoils only its own part of the answer.
 */
export function federationRoutes(context: ExplainContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/internal/ui/datacenters',
      summary:
        'Every datacenter with its verdict, the number of servers that it can lose, and the lag of its global data.',
      methods: { GET: async (request) => json(await datacentersView(context, request)) },
    },
    {
      path: '/v1/internal/ui/all-services',
      summary: 'The services of every datacenter, each with its verdict.',
      methods: { GET: async (request) => json(await allServicesView(context, request)) },
    },
  ];
}

async function datacentersView(
  context: RouteContext,
  request: ApiRequest,
): Promise<readonly api.UiDatacenter[]> {
  const reached = await context.requester.serve(reachList, {}, request.options);
  const own = request.datacenter || context.config.datacenter;
  const options = partOptions(request, context.clock);
  return await Promise.all(
    [own, ...reached.map(({ datacenter }) => datacenter)].map((datacenter) =>
      datacenterView(context, { ...options, datacenter, isOverview: datacenter !== own }),
    ),
  );
}

async function datacenterView(
  { requester }: RouteContext,
  options: RequestOptions & { readonly datacenter: string },
): Promise<api.UiDatacenter> {
  const [leader, group, lost, globalData] = await Promise.all([
    part(requester.serve(statusLeader, {}, options)),
    part(requester.serve(autopilotState, {}, options)),
    part(requester.serve(lostServers, {}, options)),
    part(requester.serve(federationStatus, {}, options).then(globalDataView)),
  ]);
  return {
    Datacenter: options.datacenter,
    Verdict: leader.LeftOut ? leftOutView(leader.Error) : groupVerdictView(leader, group, lost),
    VoterCount: group.Value?.servers.filter(({ isVoter }) => isVoter).length ?? null,
    FailureTolerance: leader.Value ? (spareCountOf(group.Value ?? undefined) ?? null) : null,
    GlobalData: globalData,
  };
}

function leftOutView(detail: string): api.Verdict {
  return verdictView({
    kind: 'datacenter',
    status: 'unknown',
    title: 'Not asked',
    detail,
    steps: [],
  });
}

/**
 * Asks the datacenters themselves, because their summaries know only the healthy instances, which
 * is too little for a verdict.
 */
async function allServicesView(
  context: ExplainContext,
  request: ApiRequest,
): Promise<readonly api.UiDatacenterServices[]> {
  const { requester, clock } = context;
  const datacenters = await requester.serve(catalogDatacenters, {}, request.options);
  const options = { ...partOptions(request, clock), consistency: 'stale' } as const;
  const all = await Promise.all(
    datacenters.map(async (datacenter) => {
      const there = { datacenter, isOverview: datacenter !== request.datacenter };
      const [found, judge] = await Promise.all([
        part(requester.read(uiServices, {}, { ...options, ...there })),
        serviceJudge(context, { ...request.options, ...there }),
      ]);
      const Services = mapPart(found, ({ value }) =>
        value.map((one) => countedServiceView(judge(one))),
      );
      return { Datacenter: datacenter, Services };
    }),
  );
  if (all.every(({ Services }) => Services.Denied || Services.LeftOut))
    throw new HttpError(403, all[0]?.Services.Error ?? '');
  return all;
}

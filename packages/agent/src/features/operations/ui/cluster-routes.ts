import type * as api from '@konsul/client/api';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import { federationStatus } from '../../global/federation/endpoints.js';
import { reachList } from '../../links/reach/endpoints.js';
import type { AgentRouteContext } from '../agent/local-agent.js';
import { autopilotState } from '../autopilot/endpoints.js';
import { lostServers } from '../explain/lost-servers.js';
import { statusLeader } from '../operator/endpoints.js';
import { uiChanges } from './endpoints.js';
import { nowView } from './now-view.js';
import { uiOpinions } from './opinions.js';
import { mapPart, part, partOptions } from './part-views.js';
import { historyOfNode, historyOfService } from './recent-changes.js';
import {
  changeView,
  globalDataView,
  groupVerdictView,
  opinionView,
  routeView,
  serversView,
  suspectView,
} from './views.js';
import { answerView } from './wait-views.js';

type MakeView<View> = (context: AgentRouteContext, request: ApiRequest) => Promise<View>;

/** The routes that tell whether the cluster works. They need no leader. */
export function clusterRoutes(context: AgentRouteContext): readonly TypedRoute[] {
  const answering = <View extends object>(make: MakeView<View>) => ({
    GET: (request: ApiRequest) => answerView(context, request, () => make(context, request)),
  });
  return [
    {
      path: '/v1/internal/ui/now',
      summary:
        'The state of the cluster in one short answer: servers, failed members, causes of failing checks, expiring certificates and links. It also answers without a leader.',
      rights: { GET: ['node:read'] },
      methods: answering(nowView),
    },
    {
      path: '/v1/internal/ui/servers',
      summary: 'The servers with their health, and how each of them sees the others.',
      methods: answering(serversAndOpinions),
    },
    {
      path: '/v1/internal/ui/map',
      summary: 'This datacenter, and how it reaches the others.',
      methods: answering(mapView),
    },
    {
      path: '/v1/internal/ui/changes',
      summary:
        'The last changes of checks, members, leaders, links, global keys, config entries, policies, roles, global tokens and rollouts, the newest first.',
      methods: answering(changesView),
    },
  ];
}

async function serversAndOpinions(
  { requester, clock }: AgentRouteContext,
  request: ApiRequest,
): Promise<api.UiServers> {
  const options = partOptions(request, clock);
  const [opinions, leader, servers, lost] = await Promise.all([
    requester.serve(uiOpinions, {}, request.options),
    part(requester.serve(statusLeader, {}, options)),
    part(requester.serve(autopilotState, {}, options)),
    part(requester.serve(lostServers, {}, options)),
  ]);
  return {
    Verdict: groupVerdictView(leader, servers, lost),
    Leader: leader,
    Raft: mapPart(servers, serversView),
    Opinions: opinions.map(opinionView),
  };
}

async function mapView(
  { requester, config, clock }: AgentRouteContext,
  request: ApiRequest,
): Promise<api.UiMap> {
  const [reached, globalData] = await Promise.all([
    requester.serve(reachList, {}, request.options),
    part(requester.serve(federationStatus, {}, partOptions(request, clock)).then(globalDataView)),
  ]);
  return {
    Datacenter: request.datacenter || config.datacenter,
    Reached: reached.map(routeView),
    GlobalData: globalData,
  };
}

async function changesView(
  { requester }: AgentRouteContext,
  request: ApiRequest,
): Promise<readonly api.UiChange[]> {
  const [service, node] = [request.text('of-service'), request.text('of-node')];
  const all = await requester.serve(uiChanges, {}, request.options);
  const changes = node === '' ? all : historyOfNode(all, node);
  if (service === '') return changes.map(changeView);
  return historyOfService(changes, service).map(
    (change): api.UiChange => ({
      ...changeView(change),
      JustBefore: change.after === 'critical' ? suspectView(changes, change) : null,
    }),
  );
}

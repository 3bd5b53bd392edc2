import type * as api from '@konsul/client/api';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { federationStatus } from '../../global/federation/endpoints.js';
import { rolloutList } from '../../governance/rollouts/endpoints.js';
import { rolloutView } from '../../governance/rollouts/views.js';
import { reachList } from '../../links/reach/endpoints.js';
import type { AgentRouteContext } from '../agent/local-agent.js';
import { autopilotState } from '../autopilot/endpoints.js';
import { conditionsList } from '../conditions/endpoints.js';
import { lostServers } from '../explain/lost-servers.js';
import { statusLeader } from '../operator/endpoints.js';
import { serviceJudge } from './agent/judge-services.js';
import { uiCauses, uiChanges, uiServices } from './endpoints.js';
import { expiringCertificates } from './expiring-certificates.js';
import { uiOpinions } from './opinions.js';
import { mapPart, part, partOptions } from './part-views.js';
import { rolloutNews } from './rollout-news.js';
import {
  causeView,
  changeView,
  globalDataView,
  groupVerdictView,
  lostServerView,
  opinionView,
  routeView,
  serversView,
} from './views.js';

/** The maximum length of the lists of failed members and of services that are down. */
const FAILED_COUNT_MAX = 50;
const CHANGE_COUNT_MAX = 6;

/**
 * Collects everything that the web interface's start page shows. Each part comes from its own
 * request, and may be missing.
 */
export async function nowView(context: AgentRouteContext, request: ApiRequest): Promise<api.UiNow> {
  const { requester, config, local, clock } = context;
  const options = partOptions(request, context.clock);
  const datacenter = request.datacenter || config.datacenter;
  const judging = serviceJudge(context, request.options);
  const reporting = part(requester.serve(conditionsList, { name: datacenter }, options));
  const [leader, servers, lost, causes, changes, reached, globalData, rollouts, services, members] =
    await Promise.all([
      part(requester.serve(statusLeader, {}, options)),
      part(requester.serve(autopilotState, {}, options)),
      part(requester.serve(lostServers, {}, options)),
      part(requester.read(uiCauses, {}, { ...options, consistency: 'stale' })),
      part(requester.serve(uiChanges, {}, options)),
      part(requester.serve(reachList, {}, options)),
      part(requester.serve(federationStatus, {}, options).then(globalDataView)),
      part(requester.read(rolloutList, {}, { ...options, consistency: 'stale' })),
      part(requester.read(uiServices, {}, { ...options, consistency: 'stale' })),
      // List members only for the local datacenter: this agent does not gossip with the members of
      // others.
      datacenter === config.datacenter ? part(membersView(context, request)) : null,
    ]);
  // Ask the servers to ping each other only if one of them is alive but unhealthy, since a broken
  // link between servers may be the reason.
  const isPuzzling = servers.Value?.servers.some(
    ({ status, isHealthy }) => status === 'alive' && !isHealthy,
  );
  const opinions = isPuzzling
    ? await part(requester.serve(uiOpinions, {}, partOptions(request, context.clock)))
    : undefined;
  const judge = await judging;
  return {
    Datacenter: datacenter,
    Node: config.nodeName,
    Version: local.control.self().version,
    Verdict: groupVerdictView(leader, servers, lost),
    Leader: leader,
    Raft: mapPart(servers, serversView),
    LostServers: lost.Value?.map(lostServerView) ?? [],
    Opinions: opinions?.Value?.map(opinionView) ?? [],
    DownServices: (services.Value?.value ?? [])
      .filter((counted) => judge(counted).verdict.status === 'critical')
      .slice(0, FAILED_COUNT_MAX)
      .map(({ service }) => service),
    Members: members,
    Causes: mapPart(causes, ({ value }) =>
      value.causes.map((cause) => causeView(cause, changes.Value ?? [])),
    ),
    Certificates: expiringCertificates((await reporting).Value?.conditions ?? []),
    Reached: mapPart(reached, (all) => all.map(routeView)),
    GlobalData: globalData,
    Rollouts: mapPart(rollouts, ({ value }) => rolloutNews(value, clock.wallMs()).map(rolloutView)),
    Changes: mapPart(changes, (all) => all.slice(0, CHANGE_COUNT_MAX).map(changeView)),
  };
}

async function membersView(
  { local }: AgentRouteContext,
  request: ApiRequest,
): Promise<api.UiMembers> {
  const members = local.control.members({ isWan: false }) ?? [];
  const visible = await request.visible(members, ({ name }) => ({
    resource: 'node',
    name,
    access: 'read',
  }));
  const failed = visible.filter(({ status }) => status === 'failed');
  return {
    Alive: visible.filter(({ status }) => status === 'alive').length,
    FailedCount: failed.length,
    Failed: failed
      .slice(0, FAILED_COUNT_MAX)
      .map(({ name, endpoint }) => ({ Name: name, Address: endpoint.host })),
  };
}

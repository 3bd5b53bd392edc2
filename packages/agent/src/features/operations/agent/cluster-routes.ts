import type * as api from '@konsul/client/api';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { done, json, text } from '../../../kit/http/api-response.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import type { AclDemand } from '../../../request/access-rule.js';
import { CONSUL_VERSION } from '../../../version.js';
import { filterOf } from '../../data/catalog/list-query.js';
import { positionView } from '../../data/coordinates/routes.js';
import type { AgentRouteContext, AgentSelf } from './local-agent.js';
import { memberSchema, memberView } from './member-view.js';

/** The value of the parameter `segment` that selects the members of all segments. */
const ALL_SEGMENTS = '_all';

/** The routes of the agent as a member of the cluster. */
export function agentClusterRoutes(context: AgentRouteContext): readonly TypedRoute[] {
  const { control } = context.local;
  const onAgent = (access: 'read' | 'write'): AclDemand => ({
    resource: 'agent',
    name: context.config.nodeName,
    access,
  });
  return [
    {
      path: '/v1/agent/self',
      summary:
        'The configuration of this agent, its record as a gossip member, and its statistics.',
      rights: { GET: ['agent:read'] },
      methods: {
        GET: async (request) => {
          await request.demand(onAgent('read'));
          return json(agentSelfView(control.self()));
        },
      },
    },
    {
      path: '/v1/agent/members',
      summary: 'The members of a gossip pool that this agent sees.',
      rights: { GET: ['node:read'] },
      methods: { GET: (request) => listMembers(context, request) },
    },
    {
      path: '/v1/agent/join/*',
      summary: 'Joins the member at an address.',
      rights: { PUT: ['agent:write'] },
      methods: {
        PUT: async (request) => {
          await request.demand(onAgent('write'));
          const address = request.requiredTail('Missing address');
          const notice = await control.join(address, { isWan: request.isOn('wan') });
          return notice === undefined ? done() : text(200, notice);
        },
      },
    },
    {
      path: '/v1/agent/leave',
      summary: 'Leaves the cluster and stops the agent.',
      rights: { PUT: ['agent:write'] },
      methods: {
        PUT: async (request) => {
          await request.demand(onAgent('write'));
          await control.leave();
          return done();
        },
      },
    },
    {
      path: '/v1/agent/force-leave/*',
      summary: 'Declares a failed member as left.',
      rights: { PUT: ['operator:write'] },
      methods: {
        PUT: async (request) => {
          await request.demand({ resource: 'operator', name: '', access: 'write' });
          const name = request.requiredTail('Missing node name');
          const isPruned = request.isOn('prune');
          await control.forceLeave({ name, isPruned, isWan: request.isOn('wan') });
          return done();
        },
      },
    },
    {
      path: '/v1/agent/reload',
      summary:
        'Reads the configuration again. The header `X-Konsul-Restart-Needed` lists the changed keys that need a restart.',
      rights: { PUT: ['agent:write'] },
      methods: {
        PUT: async (request) => {
          await request.demand(onAgent('write'));
          const keys = await control.reload({ isForced: request.isOn('force') });
          return done(keys.length === 0 ? {} : { 'X-Konsul-Restart-Needed': keys.join(', ') });
        },
      },
    },
  ];
}

/**
 * Lists the members that match the filter and that the caller may see. Answers null for a gossip
 * pool that this agent is not in, so that clients can tell it from an empty pool.
 */
async function listMembers(
  { local }: AgentRouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/agent/members'>> {
  const filter = filterOf(request, memberSchema);
  const segment = request.text('segment');
  const members = local.control.members({
    isWan: request.isOn('wan'),
    // Pass `segment` on even if it is empty: the empty name stands for the default segment.
    ...(!request.query.has('segment') || segment === ALL_SEGMENTS ? {} : { segment }),
  });
  const visible = await request.visible(members ?? [], ({ name }) => ({
    resource: 'node',
    name,
    access: 'read',
  }));
  const wanted = visible.map(memberView).filter((view) => filter.matches(view));
  return json(members === undefined ? null : wanted);
}

/** The releases that the tests run. Nomad starts the image of the first. */
const ENVOY_VERSIONS = ['1.40.0'];

/** Konsul's builds have no date. Consul shows this one for such a build. */
export const NO_BUILD_DATE = '1970-01-01T00:00:01Z';

/** The answer of `/v1/agent/self`. */
export function agentSelfView(self: AgentSelf): api.AgentSelf {
  return {
    Config: {
      Datacenter: self.datacenter,
      PrimaryDatacenter: self.primaryDatacenter,
      NodeName: self.nodeName,
      NodeID: self.nodeId,
      Revision: '',
      Server: self.isServer,
      Version: CONSUL_VERSION,
      KonsulVersion: self.version,
      BuildDate: NO_BUILD_DATE,
      BindAddr: String(self.debugConfig['BindAddr'] ?? ''),
    },
    DebugConfig: self.debugConfig,
    Coord: self.coordinate === undefined ? null : positionView(self.coordinate),
    // Nomad reads the version of the API from the tag `build`, and warns if it is low.
    Member: memberView({
      ...self.member,
      tags: { ...self.member.tags, build: `${CONSUL_VERSION}:` },
    }),
    Stats: self.stats,
    Meta: self.meta,
    ...(self.servesXds && ({ xDS: xdsView(self) } satisfies Partial<api.AgentSelf>)),
  };
}

function xdsView({ debugConfig }: AgentSelf): NonNullable<api.AgentSelf['xDS']> {
  const Plaintext = Number(debugConfig['GRPCPort'] ?? -1);
  const TLS = Number(debugConfig['GRPCTLSPort'] ?? -1);
  return {
    SupportedProxies: { envoy: ENVOY_VERSIONS },
    Port: TLS > 0 ? TLS : Plaintext,
    Ports: { Plaintext, TLS },
  };
}

import type * as api from '@konsul/client/api';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { done, json } from '../../../kit/http/api-response.js';
import { errorHeader, HttpError } from '../../../kit/http/http-error.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { autopilotState } from '../autopilot/endpoints.js';
import {
  operatorRaftConfiguration,
  operatorRaftRemovePeer,
  operatorRaftTransferLeader,
  operatorSegments,
} from './endpoints.js';
import type { RaftServer } from './messages.js';
import { withProgress } from './raft-progress.js';
import type { Recovery, RecoveryPlan, RecoveryServer } from './recovery.js';

/** The context of these routes. */
export type OperatorContext = RouteContext<{
  readonly control: { readonly recovery?: Recovery | undefined };
}>;

/** The version of Consul's Raft protocol that answers contain. */
const RAFT_PROTOCOL_VERSION = '3';

/** Routes by which operators see and change the Raft group. */
export function operatorRaftRoutes(context: OperatorContext): readonly TypedRoute[] {
  const { requester } = context;
  const onTransfer = async (
    request: ApiRequest,
  ): Promise<AnswerTo<'POST /v1/operator/raft/transfer-leader'>> => {
    const peer = { id: request.text('id'), address: '' };
    await requester.serve(operatorRaftTransferLeader, peer, request.options);
    return json({ Success: true });
  };
  return [
    {
      path: '/v1/operator/raft/configuration',
      summary: 'The servers of the Raft group.',
      methods: {
        GET: async ({ options }) => {
          const { servers } = await requester.serve(operatorRaftConfiguration, {}, options);
          const known = await withProgress(servers, () =>
            requester.serve(autopilotState, {}, options),
          );
          // Consul always answers 0 here. Its clients would use any other number as the index of a
          // blocking query.
          return json({ Servers: known.map(raftServerView), Index: 0 });
        },
      },
    },
    {
      path: '/v1/operator/segment',
      summary: 'The names of the network segments; the default one has an empty name.',
      methods: {
        GET: async ({ options }) => json(await requester.serve(operatorSegments, {}, options)),
      },
    },
    {
      path: '/v1/operator/raft/peer',
      summary: 'Removes a server from the Raft group.',
      methods: { DELETE: (request) => removePeer(context, request) },
    },
    {
      path: '/v1/operator/raft/transfer-leader',
      summary: 'Hands leadership to another server.',
      methods: { POST: onTransfer, PUT: onTransfer },
    },
    {
      path: '/v1/operator/raft/recover',
      summary:
        'GET reports what would happen if this server continued alone after the loss of the quorum; PUT makes it continue alone.',
      rights: { GET: ['operator:read'], PUT: ['operator:write'] },
      methods: {
        GET: async (request) => {
          await request.demand({ resource: 'operator', name: '', access: 'read' });
          return json(recoveryView(recoveryOf(context, request).plan()));
        },
        PUT: (request) => recover(context, request),
      },
    },
  ];
}

async function removePeer(
  { requester }: OperatorContext,
  request: ApiRequest,
): Promise<AnswerTo<'DELETE /v1/operator/raft/peer'>> {
  const id = request.text('id');
  const address = request.text('address');
  if (id === '' && address === '') {
    throw new HttpError(
      400,
      "Must specify either ?id with the server's ID or ?address with IP:port of peer to remove",
    );
  }
  if (id !== '' && address !== '') {
    throw new HttpError(400, 'Must specify only one of ?id or ?address');
  }
  await requester.serve(operatorRaftRemovePeer, { id, address }, request.options);
  return done();
}

/**
 * Returns the quorum recovery of the agent that received the request. Recovery is always local,
 * since a request cannot be forwarded without a leader.
 */
function recoveryOf({ local, config }: OperatorContext, request: ApiRequest): Recovery {
  const datacenter = request.options.datacenter || config.datacenter;
  if (datacenter.toLowerCase() !== config.datacenter) {
    const reason = `Ask a server of "${datacenter}": this is decided there alone`;
    throw new HttpError(403, reason, errorHeader('LOCAL_ONLY'));
  }
  const { recovery } = local.control;
  if (recovery === undefined)
    throw new HttpError(
      400,
      'This agent is not a server: send the request to a server (-http-addr)',
    );
  return recovery;
}

async function recover(
  context: OperatorContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/operator/raft/recover'>> {
  await request.demand({ resource: 'operator', name: '', access: 'write' });
  const recovery = recoveryOf(context, request);
  const plan = recovery.plan();
  if (plan.refusal !== '')
    throw new HttpError(409, `Cannot recover, so nothing was changed: ${plan.refusal}`);
  recovery.begin();
  return json(recoveryView(plan));
}

function recoveryView(plan: RecoveryPlan): api.RaftRecoveryPlan {
  const serverView = ({
    id,
    node,
    address,
  }: RecoveryServer): api.RaftRecoveryPlan['Lost'][number] => ({
    ID: id,
    Node: node,
    Address: address,
  });
  return {
    LastIndex: plan.lastIndex,
    UncertainEntries: plan.uncertainCount,
    Lost: plan.lost.map(serverView),
    Alive: plan.alive.map(serverView),
    AliveWithoutVote: plan.aliveWithoutVote.map(serverView),
    Refusal: plan.refusal,
  };
}

function raftServerView(server: RaftServer): api.RaftServer {
  return {
    ID: server.id,
    Node: server.node,
    Address: server.address,
    Leader: server.isLeader,
    ProtocolVersion: RAFT_PROTOCOL_VERSION,
    Voter: server.isVoter,
    ...(server.lastIndex === 0
      ? {}
      : ({ LastIndex: server.lastIndex } satisfies Partial<api.RaftServer>)),
  };
}

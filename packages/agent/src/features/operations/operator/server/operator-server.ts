import { isRaftError } from '@konsul/raft';
import { withoutFormerNames } from '../../../../cluster/gossip/former-names.js';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { upgradeCheck } from '../../../../cluster/upgrade-check.js';
import { RequestError } from '../../../../request/request-error.js';
import { isTenant } from '../../../links/areas/trust.js';
import { residencyOf } from '../../../residency.js';
import { autopilotServer } from '../../autopilot/server/autopilot-server.js';
import {
  operatorRaftConfiguration,
  operatorRaftRemovePeer,
  operatorRaftTransferLeader,
  operatorSegments,
  statusFarServers,
  statusLeader,
  statusPeers,
  statusPing,
  statusReady,
} from '../endpoints.js';
import type { FarServer, RaftPeerRequest, RaftServers } from '../messages.js';
import { farServers } from './far-servers.js';
import { whyNotReady } from './readiness-rule.js';

/** Answers operators' requests to see and change the Raft group. */
export function operatorServer(server: ServerParts): ServerModule {
  const { context, group, segments } = server;
  const { raft } = group;
  return {
    answers: [
      bind(statusPing, () => ({
        wallMs: Math.max(0, Math.round(context.clock.wallMs())),
        serving: server.serving.state,
        memberCount: server.segments.size === 0 ? 0 : server.datacenterSize(),
        leaderDelay: group.dataAge.leaderDelay,
      })),
      bind(statusReady, () => {
        const place = { id: raft.id, configuration: raft.configuration() };
        const { isReadReplica } = context.config;
        const { isStandby } = server.use(autopilotServer);
        return (
          whyNotReady({ ...place, isReadReplica, isStandby, dataAgeMs: group.dataAge.ms }) ??
          server.use(upgradeCheck).whyNotReady ??
          ''
        );
      }),
      bind(statusLeader, () => (raft.isInDoubt() ? '' : (raft.status().leader?.address ?? ''))),
      bind(statusFarServers, (_, { neighbour }) =>
        neighbour === undefined ? detourServers(server) : [],
      ),
      bind(statusPeers, () => raftServers(server).servers.map(({ address }) => address)),
      bind(operatorRaftConfiguration, () => raftServers(server)),
      bind(operatorRaftRemovePeer, (request) => removePeer(server, request)),
      bind(operatorRaftTransferLeader, async ({ id }) => {
        await refusedAsError(raft.transferLeadership(id === '' ? undefined : id));
        return {};
      }),
      bind(operatorSegments, () => ['', ...segments.keys()]),
    ],
  };
}

function raftServers({ group, lanServers }: ServerParts): RaftServers {
  const { raft } = group;
  const { configuration, configurationIndex, leader, peers, lastIndex } = raft.status();
  // Only a leader knows the last log index of the other servers.
  const indexById = new Map(peers.map((peer) => [peer.id, peer.matchIndex]));
  indexById.set(raft.id, lastIndex);
  const nameById = new Map(
    withoutFormerNames(lanServers()).map(({ name, tags }) => [tags['id'], name]),
  );
  const voters = new Map(
    [...configuration.votersOutgoing, ...configuration.voters].map((voter) => [voter.id, voter]),
  );
  const learners = configuration.learners.filter(({ id }) => !voters.has(id));
  const servers = [...voters.values(), ...learners].map(({ id, address }) => ({
    id,
    node: nameById.get(id) ?? '(unknown)',
    address,
    isLeader: leader?.id === id,
    isVoter: voters.has(id),
    lastIndex: indexById.get(id) ?? 0,
  }));
  return { servers, index: configurationIndex };
}

async function removePeer(
  server: ServerParts,
  { id, address }: RaftPeerRequest,
): Promise<Record<string, never>> {
  const { servers } = raftServers(server);
  const peer = servers.find((known) => (id === '' ? known.address === address : known.id === id));
  if (peer === undefined) {
    const named = id === '' ? `address "${address}"` : `id "${id}"`;
    throw new RequestError('INTERNAL', `${named} was not found in the Raft configuration`);
  }
  await refusedAsError(server.group.raft.removeServer(peer.id));
  return {};
}

async function refusedAsError(change: Promise<unknown>): Promise<void> {
  try {
    await change;
  } catch (error) {
    if (isRaftError(error, 'NOT_LEADER'))
      throw new RequestError('NO_LEADER', 'No cluster leader', { cause: error });
    throw new RequestError('INTERNAL', error instanceof Error ? error.message : String(error), {
      cause: error,
    });
  }
}

/** A client agent does not know the regions, so it gets no servers outside of them to call directly. */
function detourServers({ router, holder, context }: ServerParts): readonly FarServer[] {
  const own = context.config.datacenter;
  const residency = residencyOf(holder.state, own);
  return farServers(router, own).filter(
    // A client would send its tokens to a tenant unchecked.
    ({ datacenter }) => !residency?.isOutside(datacenter) && !isTenant(holder.state, datacenter),
  );
}

import { demandAll } from '../../../kit/access-rules.js';
import {
  type NoRequest,
  noRequestCodec,
  textCodec,
  textsCodec,
} from '../../../kit/plain-codecs.js';
import { type AclDemand, openRule } from '../../../request/access-rule.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { listCodec } from '../../../store/message.js';
import {
  type FarServer,
  farServerCodec,
  type PingAnswer,
  pingAnswerCodec,
  type RaftPeerRequest,
  type RaftServers,
  raftPeerRequestCodec,
  raftServersCodec,
} from './messages.js';

const operatorRead: AclDemand = { resource: 'operator', name: '', access: 'read' };
const operatorWrite: AclDemand = { resource: 'operator', name: '', access: 'write' };
const operatorReadRule = demandAll(() => [operatorRead]);
const operatorWriteRule = demandAll(() => [operatorWrite]);

/** Checks that the server answers calls, and returns its time and whether it can serve. */
export const statusPing: ServerEndpoint<NoRequest, PingAnswer> = {
  name: 'Status.Ping',
  isUrgent: true,
  kind: 'server',
  rule: openRule,
  request: noRequestCodec,
  response: pingAnswerCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};

/** Why the server that is asked is not ready; empty if it is ready. */
export const statusReady: ServerEndpoint<NoRequest, string> = {
  name: 'Status.Ready',
  isUrgent: true,
  kind: 'server',
  rule: openRule,
  request: noRequestCodec,
  response: textCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};

export { statusLeader } from '../../status-leader.js';

/** Server addresses of the Raft group. */
export const statusPeers: ServerEndpoint<NoRequest, readonly string[]> = {
  name: 'Status.Peers',
  kind: 'server',
  rule: openRule,
  request: noRequestCodec,
  response: textsCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};

/**
 * Servers of other datacenters. Client agents remember them, to call them directly if all servers
 * of their own datacenter are gone.
 */
export const statusFarServers: ServerEndpoint<NoRequest, readonly FarServer[]> = {
  name: 'Status.FarServers',
  kind: 'server',
  rule: openRule,
  request: noRequestCodec,
  response: listCodec(farServerCodec),
  isLeaderOnly: false,
  isRepeatable: true,
};

/** Names of the segments of the LAN pool. The default segment comes first and has an empty name. */
export const operatorSegments: ServerEndpoint<NoRequest, readonly string[]> = {
  name: 'Operator.Segments',
  kind: 'server',
  rule: operatorReadRule,
  request: noRequestCodec,
  response: textsCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};

/** Lists the Raft group. Works without a leader. */
export const operatorRaftConfiguration: ServerEndpoint<NoRequest, RaftServers> = {
  name: 'Operator.RaftConfiguration',
  kind: 'server',
  rule: operatorReadRule,
  request: noRequestCodec,
  response: raftServersCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};

/** Removes a server from the Raft group. */
export const operatorRaftRemovePeer: ServerEndpoint<RaftPeerRequest, NoRequest> = {
  name: 'Operator.RaftRemovePeer',
  kind: 'server',
  rule: operatorWriteRule,
  request: raftPeerRequestCodec,
  response: noRequestCodec,
  isLeaderOnly: true,
  isRepeatable: false,
};

/**
 * Transfers the leadership to the server with the given id. If the id is empty, the most suitable
 * server is chosen.
 */
export const operatorRaftTransferLeader: ServerEndpoint<RaftPeerRequest, NoRequest> = {
  name: 'Operator.RaftTransferLeader',
  kind: 'server',
  rule: operatorWriteRule,
  request: raftPeerRequestCodec,
  response: noRequestCodec,
  isLeaderOnly: true,
  isRepeatable: false,
};

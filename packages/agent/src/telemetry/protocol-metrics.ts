import { type MetricDescription, metrics } from './metric-description.js';

const serverPort: readonly MetricDescription[] = [
  ...metrics('gauge', '', [
    ['rpc.pool.connections', 'Connections to other servers.'],
    [
      'rpc.pool.return_ways',
      'Idle connections that servers with `dial_only` keep open to this server, so that it can call them.',
    ],
    ['rpc.port.connections', 'Connections to the server port.'],
    ['rpc.port.handshakes_waiting', 'Dials that wait for their TLS handshake.'],
    ['rpc.server.connections', 'Connections to the server port that carry requests.'],
  ]),
  ...metrics('sample', 'ms', [['rpc.pool.dial_ms', 'Time to open a connection.', 'protocol']]),
  ...metrics('counter', '', [
    ['rpc.pool.dial_failures', 'Connections that could not be opened.', 'protocol'],
    ['rpc.pool.dials', 'Attempts to open a connection.', 'protocol'],
    ['rpc.pool.reaped', 'Connections closed because nobody used them.'],
    [
      'rpc.port.accept_errors',
      'Failures to accept a connection, for example for lack of file handles.',
    ],
    ['rpc.port.accepted', 'Connections accepted.', 'protocol'],
    ['rpc.port.handshakes', 'TLS handshakes begun.'],
    ['rpc.port.rejected', 'Connections refused.', 'reason'],
    ['rpc.server.calls', 'Requests of other agents.'],
    ['rpc.server.failed_calls', 'Requests of other agents that failed.'],
    [
      'rpc.server.unknown_method',
      'Requests of other agents with a method that this release does not know.',
    ],
    ['rpc.session.closed', 'Connections that ended.', 'reason'],
    ['rpc.session.rejected', 'Messages refused.', 'reason'],
  ]),
];

const raft: readonly MetricDescription[] = [
  ...metrics('gauge', '', [
    ['raft.applied_index', 'Index up to which the log is applied.'],
    ['raft.commit_index', 'Index up to which the log is on a majority of servers.'],
    ['raft.last_index', 'Index of the last entry of the log.'],
    ['raft.peers', 'Servers that vote.'],
  ]),
  ...metrics('gauge', 'bytes', [['raft.uncommitted_bytes', 'Entries that wait for a majority.']]),
  ...metrics('gauge', 'ms', [
    [
      'raft.election_timeout',
      'Longest election timeout in force. It rises above the configured one on a slow machine.',
    ],
    ['raft.fsm.lastRestoreDuration', 'Time that loading the last snapshot took.'],
    ['raft.leader.oldestLogAge', 'Age of the oldest entry of the log.'],
  ]),
  ...metrics('sample', '', [['raft.commitNumLogs', 'Entries applied together.']]),
  ...metrics('gauge', '', [['raft.commitNumLogs', 'Entries that were last applied together.']]),
  ...metrics('sample', 'ms', [
    ['raft.commitTime', 'Time from a write until it is committed.'],
    ['raft.fsm.apply', 'Time to apply entries.'],
    ['raft.fsm.restore', 'Time to load a snapshot.'],
    ['raft.leader.dispatchLog', 'Time in which the leader writes entries to its disk.'],
    ['raft.leader.lastContact', 'Time since the leader last heard from a follower.', 'peer_id'],
    ['raft.rpc.appendEntries.storeLogs', 'Time in which a follower writes entries to its disk.'],
    ['raft.snapshot.persist', 'Time to write a snapshot.'],
  ]),
  ...metrics('counter', '', [
    ['raft.apply', 'Entries appended by the leader.'],
    ['raft.barrier', 'Waits until all earlier entries are applied.'],
    ['raft.replication.appendEntries.logs', 'Entries sent.', 'peer_id'],
    ['raft.replication.appendEntries.rpc', 'Messages with entries sent.', 'peer_id'],
    ['raft.replication.heartbeat', 'Heartbeats sent.', 'peer_id'],
    ['raft.replication.installSnapshot', 'Snapshots offered.', 'peer_id'],
    ['raft.rpc.appendEntries', 'Messages with entries received.'],
    ['raft.rpc.heartbeat', 'Heartbeats received.'],
    ['raft.rpc.installSnapshot', 'Offers of a snapshot received.'],
    ['raft.rpc.rejected', 'Messages refused.', 'reason'],
    ['raft.rpc.requestPreVote', 'Requests for a pre-vote.'],
    ['raft.rpc.requestVote', 'Requests for a vote.'],
    ['raft.state.candidate', 'Times that this server became a candidate.'],
    ['raft.state.follower', 'Times that this server became a follower.'],
    ['raft.state.leader', 'Times that this server became the leader.'],
    [
      'raft.transition.heartbeat_timeout',
      'Times that this server began an election because it heard from no leader in time.',
    ],
    [
      'raft.transition.leader_lease_timeout',
      'Times that this server stepped down as leader because it could not reach a majority.',
    ],
    ['raft.transport.dropped', 'Messages dropped because a server is unreachable or too slow.'],
    ['raft.transport.rejected', 'Connections closed because of invalid data.', 'reason'],
    ['raft.transport.unanswered', 'Connections closed because nothing came back.'],
    [
      'raft.verify_leader',
      'Times that this server asked a majority to confirm that it still leads.',
    ],
    ['raft.wal.frames', 'Writes to the log on disk.'],
  ]),
  ...metrics('counter', 'bytes', [['raft.wal.bytes', 'Written to the log on disk.']]),
];

const serf: readonly MetricDescription[] = [
  ...metrics('counter', '', [
    ['serf.coordinate.rejected', 'Network coordinates that were rejected as implausible.'],
    ['serf.coordinate.zero-rtt', 'Round trips too short to measure.'],
    ['serf.events', 'User events received.'],
    ['serf.events.missed', 'User events that never reached this agent; a lower bound.'],
    ['serf.member.conflict', 'Times that two machines had one name.', 'pool'],
    ['serf.member.failed', 'Members that failed.'],
    ['serf.member.flap', 'Members that came back soon after they had failed.'],
    ['serf.member.join', 'Members that joined.'],
    ['serf.member.left', 'Members that left.'],
    ['serf.member.update', 'Members whose tags or address changed.'],
    ['serf.queries', 'Queries received.'],
    ['serf.query_acks', "Acknowledgements of this agent's queries."],
    ['serf.query_duplicate_acks', "Duplicate acknowledgements of this agent's queries."],
    ['serf.query_duplicate_responses', "Duplicate answers to this agent's queries."],
    ['serf.query_relay_too_large', 'Answers too long to be relayed.'],
    ['serf.query_responses', "Answers to this agent's queries."],
    ['serf.reject', 'Messages refused.', 'reason'],
    ['serf.snapshot.errors', 'Failures to write the file of known members.'],
  ]),
  ...metrics('sample', '', [
    ['serf.queue.Event', 'User events that wait to be gossiped.'],
    ['serf.queue.Intent', 'Joins and leaves that wait to be gossiped.'],
    ['serf.queue.Query', 'Queries that wait to be gossiped.'],
  ]),
  ...metrics('sample', 'ms', [
    [
      'serf.coordinate.adjustment-ms',
      "Change of the adjustment term in this agent's network coordinate.",
    ],
  ]),
  ...metrics('sample', 'bytes', [
    ['serf.msgs.received', 'Length of a message received.'],
    ['serf.msgs.sent', 'Length of a message sent.'],
  ]),
];

const memberlist: readonly MetricDescription[] = [
  ...metrics('gauge', '', [
    ['memberlist.health.score', '0 while this agent keeps up; higher is worse.'],
    ['memberlist.node.instances', 'Members by state.', 'node_state'],
  ]),
  ...metrics('counter', '', [
    ['memberlist.broadcast.too_long', 'Broadcasts dropped because they do not fit into a packet.'],
    ['memberlist.degraded.probe', 'Probes that got more time because this agent is slow.'],
    [
      'memberlist.degraded.timeout',
      'Members declared dead although few others confirmed the suspicion.',
    ],
    ['memberlist.msg.alive', 'Messages that a member is alive.'],
    ['memberlist.msg.dead', 'Messages that a member is dead.'],
    ['memberlist.msg.suspect', 'Messages that a member is suspected to be dead.'],
    [
      'memberlist.probe.again',
      'Unanswered probes that were repeated before the member was suspected.',
    ],
    ['memberlist.probe.stream_only', 'Members that answered by TCP, not by UDP.'],
    ['memberlist.reject', 'Messages refused.', 'reason'],
    ['memberlist.tcp.accept', 'Connections accepted.'],
    [
      'memberlist.tcp.accept_errors',
      'Failures to accept a connection, for example for lack of file handles.',
    ],
    ['memberlist.tcp.connect', 'Connections opened.'],
    ['memberlist.tcp.refused', 'Connections above the limit.'],
    ['memberlist.udp.blocked', 'Times that the socket could not send any more packets.'],
    [
      'memberlist.udp.dropped',
      'Received packets dropped because too many arrived in one turn of the event loop.',
    ],
    ['memberlist.udp.receive_errors', 'Failures to receive.'],
    ['memberlist.udp.send_dropped', 'Packets dropped because the send queue was full.'],
    ['memberlist.udp.send_errors', 'Packets that could not be sent.'],
    ['memberlist.udp.writable', 'Times that the blocked socket could send again.'],
  ]),
  ...metrics('counter', 'bytes', [
    ['memberlist.tcp.sent', 'Sent by TCP.'],
    ['memberlist.udp.received', 'Received by UDP.'],
    ['memberlist.udp.sent', 'Sent by UDP.'],
  ]),
  ...metrics('sample', '', [
    ['memberlist.queue.broadcasts', 'Broadcasts that wait to be gossiped.'],
  ]),
  ...metrics('sample', 'ms', [
    ['memberlist.probeNode', 'Round trip of a probe.'],
    ['memberlist.pushPullNode', 'Time for a full state exchange with another member.'],
    ['memberlist.stall', 'How late the timers fired when this process stalled.'],
  ]),
  ...metrics('sample', 'bytes', [
    ['memberlist.size.local', 'Size of the state that this agent sends in a full state exchange.'],
  ]),
];

/**
 * The labels of all metrics of a gossip pool. `segment` is only set for the pools of segments, and
 * `area` only for those of areas.
 */
const POOL_LABELS = ['network', 'segment', 'area'];

function ofPool(metric: MetricDescription): MetricDescription {
  return { ...metric, labels: [...POOL_LABELS, ...metric.labels] };
}

/** The metrics of the server port, of Raft and of gossip. */
export const protocolMetrics: readonly MetricDescription[] = [
  ...serverPort,
  ...raft,
  ...[...serf, ...memberlist].map(ofPool),
];

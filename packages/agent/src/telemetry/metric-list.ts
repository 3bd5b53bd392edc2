import { type MetricDescription, metrics } from './metric-description.js';
import { protocolMetrics } from './protocol-metrics.js';

const requests: readonly MetricDescription[] = [
  ...metrics('sample', 'ms', [
    ['api.http', 'Time to answer a request of the HTTP API, waiting included.', 'method', 'path'],
    ['dns.query_time', 'Time to answer a question.', 'transport'],
  ]),
  ...metrics('counter', '', [
    ['acl.login_refused', 'Logins that got no token.', 'reason'],
    ['dns.dropped', 'Questions and connections given up.', 'reason'],
    ['dns.queries', 'Questions.', 'transport'],
    ['dns.ready_answers', 'Questions that were answered with a kept response.'],
    ['dns.rejected', 'Questions refused, by the code of the answer.', 'reason'],
    ['http.connections_refused', 'Connections above the limit of one client.'],
    ['http.errors', 'Responses with a status of 400 or above.', 'status'],
    ['http.readers_given_up', 'Answers whose reader took nothing for too long.'],
    ['http.ready_answers', 'Reads that were answered with a kept response.'],
    ['http.requests_malformed', 'Requests that are no HTTP.', 'reason'],
    ['http.requests_refused', 'Requests above the number that may wait at a time.'],
    ['http.tls_handshakes_failed', 'Connections without a usable TLS handshake.'],
    [
      'rpc.rate_limit.exceeded',
      'Requests above `limits.request_limits`.',
      'limit_type',
      'op',
      'mode',
    ],
  ]),
];

const machine: readonly MetricDescription[] = [
  ...metrics('sample', 'ms', [
    ['catalog.deregister', 'Time to take something out of the catalogue, on the leader.'],
    ['catalog.register', 'Time to put something into the catalogue, on the leader.'],
    ['acl.login', 'Time to check who logs in and to make a token, on the leader.'],
    ['kvs.apply', 'Time to write a key or to delete keys, on the leader.'],
    ['leader.reconcile', 'Time in which the leader compared members with the catalogue.'],
    ['local.sync', 'Time to bring services and checks of this agent into the catalogue.'],
    ['session.apply', 'Time to create or end a session, on the leader.'],
    ['session.renew', 'Time to renew a session, on the leader.'],
    ['txn.apply', 'Time to carry out a transaction that writes, on the leader.'],
    ['session_ttl.invalidate', 'Time to end sessions that were not renewed.'],
  ]),
  ...metrics('counter', '', [
    ['backup.failures', 'Backups that could not be made, or not be restored in memory.'],
    [
      'local.sync.failed',
      'Failed attempts to bring services and checks of this agent into the catalogue.',
    ],
  ]),
  ...metrics('gauge', 's', [['backup.age_seconds', 'Age of the newest good backup.']]),
  ...metrics('gauge', 's', [
    [
      'agent.tls.cert.expiry',
      'Remaining life of the certificates that this agent shows or trusts.',
      'file',
    ],
    [
      'leaf-certs.cert_expiry',
      'Remaining life of the certificates that services get from this agent.',
      'service',
    ],
    [
      'mesh.active-root-ca.expiry',
      'Remaining life of the root certificate of services, at the leader.',
    ],
    [
      'mesh.active-signing-ca.expiry',
      'Remaining life of the certificate that signs those of services, at the leader.',
    ],
  ]),
  ...metrics('gauge', '', [
    ['autopilot.failure_tolerance', 'Servers that may fail before writes stop.'],
    ['autopilot.healthy', '1 while all servers are healthy, else 0.'],
    ['server.has_leader', '1 while this server leads or knows the leader, else 0.'],
    ['server.isLeader', '1 while this server leads, else 0.'],
    ['session_ttl.active', 'Sessions with a TTL, as the leader counts them.'],
    ['runtime.num_goroutines', 'Sockets, timers and files in use.'],
  ]),
  ...metrics('gauge', 'bytes', [
    ['runtime.alloc_bytes', 'Memory of objects.'],
    ['runtime.sys_bytes', 'Memory of the process.'],
  ]),
  ...metrics('gauge', 's', [['runtime.uptime_seconds', 'Time since the start.']]),
];

const federation: readonly MetricDescription[] = [
  ...metrics('counter', '', [
    ['rollouts.done', 'Rollouts that the primary finished after their last wave.'],
    ['rollouts.halted', 'Rollouts that the primary took back by itself.'],
    [
      'cross_dc.queries_total',
      'Requests to other datacenters. Those for the instances of a service name it.',
      'source_dc',
      'target_dc',
      'service',
    ],
  ]),
  ...metrics('sample', 's', [
    [
      'cross_dc.query_duration_seconds',
      'Time until another datacenter answered, without requests that wait for a change.',
      'source_dc',
      'target_dc',
    ],
  ]),
  ...metrics('gauge', '', [
    ['area.connections.outgoing', 'Pooled connections of a network area.', 'area'],
    [
      'area.ways.idle',
      'Idle connections that a server with `dial_only` keeps open for the other datacenter.',
      'area',
    ],
    [
      'federation.wan_gossip_health',
      'The part of the servers in pools with other datacenters that gossip holds for alive, from 0 to 1.',
    ],
    ['rollouts.active', 'Rollouts of global data that are open or paused.'],
    ['federation.connected_datacenters', 'Datacenters of the federation that answer.'],
    [
      'reach.hops',
      'Datacenters that calls pass on their way, the one that answers included; 0: there is no way.',
      'datacenter',
    ],
    [
      'federation.replication_failures',
      'Failed attempts to copy global data since the last that succeeded.',
      'source_dc',
      'target_dc',
    ],
  ]),
  ...metrics('gauge', 's', [
    [
      'federation.replication_lag_seconds',
      'How far global data is behind the primary. The primary has it for each secondary.',
      'source_dc',
      'target_dc',
    ],
    [
      'federation.replication_proof_age_seconds',
      'Time since global data was proven equal to that of the primary.',
      'source_dc',
      'target_dc',
    ],
  ]),
  ...metrics('counter', '', [
    [
      'area.connections.outgoing',
      'Connections for one packet each, to peers that take no more.',
      'area',
    ],
    ['area.links.held', 'Times that a sender had to wait.', 'area'],
    ['area.links.rejected', 'Links closed because of invalid data.', 'area', 'reason'],
    ['area.packets.dropped', 'Gossip packets given up.', 'area', 'reason'],
    ['area.packets.received', 'Gossip packets received.', 'area'],
    ['area.packets.sent', 'Gossip packets sent.', 'area'],
    [
      'area.ways.refused',
      'Connections refused that servers with `dial_only` opened to be reached by.',
      'area',
      'reason',
    ],
    ['federation.replication.items', 'Global items taken over.'],
    ['federation.replication.rejected', 'Messages of other datacenters refused.', 'from'],
    ['federation.replication.set_aside', 'Global items given up and kept aside.'],
    ['federation.replication.unreadable', 'Global items taken over without effect.'],
    [
      'summary.refused',
      'Summaries of services that were not taken: `foreign`, about another datacenter than the one that sent it, or `too-large`.',
      'datacenter',
      'reason',
    ],
    ['reach.rejected', 'Messages about ways that were refused, because no server would send them.'],
    [
      'relay.calls',
      'Calls between two other datacenters that came here: `passed` on, `denied` by the area, in a `loop`, or `invalid`.',
      'outcome',
    ],
    ['router.datacenter-offline', 'Times that a datacenter was lost.', 'datacenter'],
    ['router.datacenter-online', 'Times that a datacenter was reached.', 'datacenter'],
  ]),
  ...metrics('counter', 'bytes', [
    ['federation.replication.received_bytes', 'Received to copy global data.'],
    ['federation.replication.sent_bytes', 'Sent to copy global data.'],
  ]),
];

const globalData: readonly MetricDescription[] = [
  ...metrics('gauge', 'bytes', [
    ['global.bytes', 'Size of the keys and values of global data, at the leader.'],
    ['global.history.bytes', 'Size of the history of global data, at the leader.'],
  ]),
  ...metrics('gauge', '', [
    ['global.items', 'Global entries, at the leader.'],
    [
      'global.quota.used_ratio',
      "The used part of the quota for `bytes` or `items`, at the primary's leader; 1: it is reached.",
      'quota',
    ],
  ]),
  ...metrics('counter', '', [
    ['global.refused.quota', 'Global writes refused because of the quota.'],
    ['global.refused.rate', 'Global writes refused because their token wrote too often.'],
  ]),
];

/** The metrics of the commands `connect proxy` and `gateway`. */
const serviceTraffic: readonly MetricDescription[] = [
  ...metrics('gauge', '', [
    ['connect.open', 'Open connections of callers.', 'service'],
    ['connect.upstream.open', 'Open connections to a called service.', 'service', 'upstream'],
    ['mesh_gateway.connections', 'Connections that the gateway passes on.', 'datacenter'],
  ]),
  ...metrics('counter', '', [
    [
      'connect.connections',
      'Callers of a service, by `result`: `accepted` or `refused`.',
      'service',
      'result',
    ],
    [
      'connect.requests',
      'HTTP requests of callers whose intention has `Permissions`, by `result`: `accepted` or `refused`.',
      'service',
      'result',
    ],
    [
      'connect.upstream.connections',
      'Calls of a service to another one, by `result`: `connected` or `failed`.',
      'service',
      'upstream',
      'result',
    ],
    [
      'mesh_gateway.connections_total',
      'Connections that the gateway has passed on. `source_dc` is `unknown` for services that call from outside, since TLS hides them.',
      'source_dc',
      'target_dc',
    ],
    ['mesh_gateway.refused', 'Connections that the gateway has refused.'],
  ]),
  ...metrics('counter', 'bytes', [
    ['connect.bytes_received', 'Received from callers.', 'service'],
    ['connect.bytes_sent', 'Sent to callers.', 'service'],
    ['connect.upstream.bytes_received', 'Received from called services.', 'service', 'upstream'],
    ['connect.upstream.bytes_sent', 'Sent to called services.', 'service', 'upstream'],
    ['mesh_gateway.bytes_received', 'Passed back to callers.', 'source_dc', 'target_dc'],
    ['mesh_gateway.bytes_sent', 'Passed on from callers.', 'source_dc', 'target_dc'],
  ]),
];

/** Every metric that an agent emits. A test compares this list with the sources. */
export const metricList: readonly MetricDescription[] = [
  ...requests,
  ...machine,
  ...serviceTraffic,
  ...federation,
  ...globalData,
  ...protocolMetrics,
];

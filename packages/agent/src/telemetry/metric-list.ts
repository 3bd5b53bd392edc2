import { type MetricDescription, metrics } from './metric-description.js';
import { protocolMetrics } from './protocol-metrics.js';
import { serviceTraffic } from './service-traffic-metrics.js';

const requests: readonly MetricDescription[] = [
  ...metrics('sample', 'ms', [
    ['api.http', 'Time to answer a request of the HTTP API, waiting included.', 'method', 'path'],
    ['dns.query_time', 'Time to answer a DNS query.', 'transport'],
    ['dns.domain_query', "Time to answer a DNS query in the agent's domains.", 'node'],
    ['dns.ptr_query', 'Time to answer a reverse DNS query.', 'node'],
    ['acl.ResolveToken', 'Time to find the permissions of a token. Cached responses need none.'],
    ['rpc.queue.wait', 'Time that a request has waited for its turn, if it had to wait.', 'queue'],
    ['runtime.event_loop_lag', 'Delay of a timer that a server sets four times a second.'],
  ]),
  ...metrics('gauge', '', [
    ['rpc.queue.length', 'Requests that wait for their turn at a server.', 'queue'],
    ['rpc.tracker.answers', "Other agents' cached answers whose changes this server tracks."],
    ['xds.server.streams', 'Open xDS streams of Envoy and of gRPC clients.'],
  ]),
  ...metrics('gauge', 'bytes', [
    [
      'rpc.tracker.limit_bytes',
      'The memory that the tracker of cached answers may take at present.',
    ],
    ['rpc.tracker.used_bytes', 'The estimated memory of the tracker of cached answers.'],
  ]),
  ...metrics('counter', '', [
    ['xds.refusals', 'xDS responses that Envoy or a gRPC client has refused.', 'type'],
    ['acl.token.cache_hit', 'Tokens whose permissions a client agent took from its cache.'],
    ['acl.token.cache_miss', 'Tokens whose permissions a client agent had to wait for.'],
    ['client.rpc', 'Requests that a client agent has sent to the servers.'],
    [
      'client.rpc.exceeded',
      'Requests that a client agent has refused because of `limits.rpc_rate`.',
    ],
    ['client.rpc.failed', 'Requests of a client agent that the servers refused or did not answer.'],
    ['acl.login_refused', 'Logins that got no token.', 'reason'],
    ['dns.dropped', 'DNS queries and connections dropped.', 'reason'],
    ['dns.queries', 'DNS queries.', 'transport'],
    ['dns.ready_answers', 'DNS queries that were answered with a cached response.'],
    ['dns.rejected', 'DNS queries refused, by response code.', 'reason'],
    ['dns.stale_answers', 'DNS queries that got a last known answer, since no server answered.'],
    [
      'http.connections_refused',
      'Connections above the limit of one client, or too near the limit of open files.',
    ],
    ['http.errors', 'Responses with a status of 400 or above.', 'status'],
    ['http.readers_given_up', 'Responses aborted because the client read nothing for too long.'],
    ['http.ready_answers', 'Reads that were answered with a cached response.'],
    ['http.requests_malformed', 'Requests that are not valid HTTP.', 'reason'],
    [
      'http.requests_refused',
      'Requests refused because too many were running or waiting at the same time.',
    ],
    ['http.tls_handshakes_failed', 'Connections without a usable TLS handshake.'],
    [
      'rpc.lists.whole',
      'Long lists that travelled between agents in full, instead of their changed parts.',
      'op',
      'reason',
    ],
    ['rpc.queue.refused', 'Requests refused because they would have waited too long.', 'op'],
    [
      'rpc.reads.at_follower',
      'Default reads, and confirmations of cached answers, that this server answered as a follower.',
    ],
    [
      'rpc.reads.passed_on',
      'Default reads that this server passed on to the leader, because its state was not shown to be current.',
    ],
    [
      'rpc.reads.unconfirmed',
      'Confirmations of cached answers that this server failed, because it lagged behind the leader.',
    ],
    [
      'rpc.tracker.refused',
      'Answers that other agents could not cache, because the tracker was full.',
    ],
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
    ['catalog.deregister', 'Time to take something out of the catalog, on the leader.'],
    ['catalog.register', 'Time to put something into the catalog, on the leader.'],
    ['acl.login', 'Time to verify a login and create its token, on the leader.'],
    ['acl.apply', 'Time for any write of access control, on the leader.'],
    ...['authmethod', 'bindingrule', 'policy', 'role', 'token'].flatMap((object) => [
      [`acl.${object}.upsert`, 'Time to create or update such an object, on the leader.'] as const,
      [`acl.${object}.delete`, 'Time to delete such an object, on the leader.'] as const,
    ]),
    ['kvs.apply', 'Time to write a key or to delete keys, on the leader.'],
    ['leader.reconcile', 'Time in which the leader compared members with the catalog.'],
    ['local.sync', 'Time to bring services and checks of this agent into the catalog.'],
    ['session.apply', 'Time to create or end a session, on the leader.'],
    ['session.renew', 'Time to renew a session, on the leader.'],
    ['txn.apply', 'Time to carry out a transaction that writes, on the leader.'],
    ['session_ttl.invalidate', 'Time to end sessions that were not renewed.'],
  ]),
  ...metrics('counter', '', [
    ['agentless.heartbeats', 'Heartbeats of instances without an agent, on the leader.'],
    [
      'agentless.changes',
      'Changes of such instances that the leader has written: `result`, `silence` (an expired TTL or an unanswered probe), `hide`, `forget` and `restore`.',
      'type',
    ],
    ['agentless.probes', 'Probes that this server has sent for checks that no agent runs.'],
    [
      'backup.failures',
      'Backups that could not be made or failed their test restore, and failed runs of `backup.command`.',
    ],
    [
      'local.sync.failed',
      'Failed attempts to bring services and checks of this agent into the catalog.',
    ],
  ]),
  ...metrics('gauge', '', [
    ['agentless.instances.listed', 'Instances without an agent in the catalog, on the leader.'],
    ['agentless.instances.hidden', 'Such instances that have left the catalog and may return.'],
    ['conditions.own', 'Lasting failures of this agent.', 'condition'],
    [
      'conditions.nodes',
      'Agents of the datacenter that report a lasting failure, on the leader.',
      'condition',
    ],
  ]),
  ...metrics('gauge', 's', [['backup.age_seconds', 'Age of the newest good backup.']]),
  ...metrics('gauge', 's', [
    [
      'agent.tls.cert.expiry',
      'Remaining life of the certificates that this agent presents or trusts, or of a CA above them that expires sooner.',
      'file',
    ],
    [
      'agent.tls.cert.lifetime',
      'Whole period of validity of the certificates that this agent presents or trusts.',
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
    [
      'autopilot.link_broken',
      '1 while one of two healthy voters cannot call the other, else 0.',
      'server',
      'peer',
    ],
    ['members.clients', 'Client agents that are alive, as a server sees them.', 'datacenter'],
    ['members.servers', 'Servers that are alive, as a server sees them.', 'datacenter'],
    ['state.nodes', 'Nodes in the catalog.', 'datacenter'],
    ['state.services', 'Names of services in the catalog.', 'datacenter'],
    ['state.service_instances', 'Instances of services in the catalog.', 'datacenter'],
    [
      'state.billable_service_instances',
      'Instances other than servers, proxies and gateways.',
      'datacenter',
    ],
    ['state.connect_instances', 'Instances in the service mesh.', 'datacenter', 'kind'],
    ['state.kv_entries', 'Keys in the store.', 'datacenter'],
    ['state.config_entries', 'Config entries.', 'datacenter', 'kind'],
    [
      'autopilot.optimistic_failure_tolerance',
      'Servers that may fail one after the other, while standbys replace them.',
    ],
    [
      'autopilot.placement_warnings',
      'Warnings about zones and versions, such as a zone whose loss stops writes.',
    ],
    ['server.has_leader', '1 while this server leads or knows the leader, else 0.'],
    ['server.isLeader', '1 while this server leads, else 0.'],
    ['server.serving', '0 while this server has long had no leader or is far behind, else 1.'],
    ['session_ttl.active', 'Sessions with a TTL, as the leader counts them.'],
    ['runtime.num_goroutines', 'Sockets, timers and files in use.'],
  ]),
  ...metrics('gauge', 'bytes', [
    ['runtime.alloc_bytes', 'Memory in use by JavaScript objects and buffers.'],
    ['runtime.sys_bytes', 'Memory of the process.'],
    ['runtime.heap_limit_bytes', "The limit of a server's heap."],
    [
      'runtime.heap_live_bytes',
      "A server's heap and buffers after the last full collection, without `rpc.tracker.used_bytes`.",
    ],
    ['runtime.heap_room_bytes', "The room in a server's heap until new data is refused."],
  ]),
  ...metrics('counter', '', [
    ['heap.refused_writes', "Writes that the leader refused because a voter's heap is full."],
  ]),
  ...metrics('gauge', 's', [['runtime.uptime_seconds', 'Time since the start.']]),
];

const federation: readonly MetricDescription[] = [
  ...metrics('counter', '', [
    ['rollouts.done', 'Rollouts that the primary finished after their last wave.'],
    ['rollouts.halted', 'Rollouts that the primary reverted automatically.'],
    [
      'cross_dc.queries_total',
      'Requests to other datacenters, without replication, overviews and other calls that servers make by themselves. The label `service` is set for requests for the instances of a service.',
      'source_dc',
      'target_dc',
      'service',
    ],
  ]),
  ...metrics('sample', 's', [
    [
      'cross_dc.query_duration_seconds',
      'Time until another datacenter answered. Blocking queries are left out.',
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
      'Share of servers that gossip considers alive, in the pools shared with other datacenters; from 0 to 1.',
    ],
    ['rollouts.active', 'Rollouts of global data that are running or paused.'],
    ['federation.connected_datacenters', 'Datacenters of the federation that answer.'],
    [
      'federation.voters',
      'Datacenters that vote in the elections of the primary. Only voters report it.',
    ],
    [
      'federation.has_majority',
      '1 while a majority of the voting datacenters has a leader that this one follows or is, and 0 otherwise. Only voters report it.',
    ],
    [
      'federation.failure_tolerance',
      'How many more datacenters may be lost before global writes stop. Only an elected primary reports it.',
    ],
    [
      'reach.hops',
      'Number of datacenters on the route to a datacenter, including the destination; 0: there is no route.',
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
      'mirror.age_seconds',
      "Time since the `source` of a mirror's copy has confirmed it, or else since the copy has begun. It is up to 45 while nothing changes. Only the leader reports it.",
      'source',
      'to',
    ],
    [
      'federation.unheld_seconds',
      'Age of the oldest global write that a majority of the datacenters lacks; 0: there is none. Only the primary reports it.',
    ],
    [
      'federation.replication_lag_seconds',
      'How far global data is behind the primary. The primary reports it for each secondary.',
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
      'Connections opened for a single packet, to peers that accept only one packet per connection.',
      'area',
    ],
    [
      'area.links.held',
      'Times that reading from a link was paused, so that its sender had to wait.',
      'area',
    ],
    ['area.links.rejected', 'Links closed because of invalid data.', 'area', 'reason'],
    ['area.packets.dropped', 'Gossip packets dropped.', 'area', 'reason'],
    ['area.packets.received', 'Gossip packets received.', 'area'],
    ['area.packets.sent', 'Gossip packets sent.', 'area'],
    [
      'area.ways.refused',
      'Refused reverse connections: those that a server with `dial_only` opens so that it can be called.',
      'area',
      'reason',
    ],
    ['federation.replication.items', 'Global items copied from another datacenter.'],
    ['federation.replication.rejected', 'Messages of other datacenters refused.', 'from'],
    [
      'federation.replication.set_aside',
      'Global items that were set aside because the primary had another value or none.',
    ],
    [
      'federation.replication.unreadable',
      'Replicated global items that have no effect because this server cannot read them.',
    ],
    [
      'summary.refused',
      'Service summaries that were refused, by `reason`: `foreign` (not about the datacenter that sent it) or `too-large`.',
      'datacenter',
      'reason',
    ],
    ['summaries.requested', 'Requests for the service summary of a datacenter.', 'datacenter'],
    ['reach.rejected', 'Route advertisements that were refused as malformed.'],
    [
      'relay.calls',
      'Calls that this datacenter was asked to relay, by `outcome`: `passed` on, `denied` by the area, in a `loop`, or `invalid`.',
      'outcome',
    ],
    ['router.datacenter-offline', 'Times that a datacenter became unreachable.', 'datacenter'],
    ['router.datacenter-online', 'Times that a datacenter became reachable.', 'datacenter'],
  ]),
  ...metrics('counter', 'bytes', [
    ['link.received_bytes', 'TCP payload from a linked datacenter, without TLS.', 'datacenter'],
    ['link.sent_bytes', 'TCP payload to a linked datacenter, without TLS.', 'datacenter'],
    ['federation.replication.received_bytes', 'Bytes received for the replication of global data.'],
    ['federation.replication.sent_bytes', 'Bytes sent for the replication of global data.'],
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
      "The used share of the quota for `bytes` or `items`, at the primary's leader; 1 means full.",
      'quota',
    ],
  ]),
  ...metrics('counter', '', [
    ['global.requests.executed', 'Global writes of this datacenter that the primary executed.'],
    [
      'global.requests.fallback',
      'Global writes that this datacenter planned on its own copy, because the primary does not execute them.',
    ],
    ['global.refused.quota', 'Global writes refused because of the quota.'],
    ['global.refused.rate', 'Global writes refused because their token wrote too often.'],
  ]),
];

/**
 * Every metric that an agent, a proxy or a gateway emits. A test compares this list with the
 * sources.
 */
export const metricList: readonly MetricDescription[] = [
  ...requests,
  ...machine,
  ...serviceTraffic,
  ...federation,
  ...globalData,
  ...protocolMetrics,
];

/**
 * The counters and samples that Prometheus gets under Consul's names before they are first measured.
 * It sees no increase in a series that begins at 1, so an alert would miss the first event.
 */
export const declaredMetrics: readonly MetricDescription[] = metricList.filter(
  ({ kind, labels, name }) =>
    kind !== 'gauge' && labels.length === 0 && !serviceTraffic.some((one) => one.name === name),
);

import type { Dashboard } from '@grafana/grafana-foundation-sdk/dashboard';
import {
  board,
  datacenterChoice,
  figure,
  graph,
  IN_DC,
  type Panel,
  quantileBy,
  rateBy,
} from './panels.js';

const health = (): readonly Panel[] => [
  figure(
    {
      title: 'Leader',
      description: '1: the datacenter has a leader and takes writes.',
      queries: { '{{dc}}': `max by (dc) (konsul_server_has_leader${IN_DC})` },
    },
    ['red', [1, 'green']],
  ),
  figure(
    {
      title: 'Servers that may fail',
      description: 'Writes stop if more servers fail than this.',
      queries: { '{{dc}}': `min by (dc) (konsul_autopilot_failure_tolerance${IN_DC})` },
    },
    ['orange', [1, 'green']],
  ),
  figure(
    {
      title: 'Failed agents',
      description: 'Agents that gossip reports as dead.',
      queries: {
        '{{dc}}':
          'max by (dc) (konsul_memberlist_node_instances{dc=~"$dc",network="lan",node_state="dead"})',
      },
    },
    ['green', [1, 'orange']],
  ),
  figure(
    {
      title: 'Signing certificate',
      description: 'Remaining life of the certificate that signs those of services.',
      unit: 's',
      queries: { '{{dc}}': `min by (dc) (konsul_mesh_active_signing_ca_expiry_seconds${IN_DC})` },
    },
    ['red', [7 * 86_400, 'green']],
  ),
];

const raft = (): readonly Panel[] => [
  graph({
    title: 'Commit time',
    description: 'Time until a write is on a majority of servers.',
    unit: 's',
    queries: {
      '{{dc}} median': quantileBy(0.5, 'dc', `konsul_raft_commit_time_seconds_bucket${IN_DC}`),
      '{{dc}} p99': quantileBy(0.99, 'dc', `konsul_raft_commit_time_seconds_bucket${IN_DC}`),
    },
  }),
  graph({
    title: 'Disk time, p99',
    description: 'Time to write entries to the log. A slow disk here explains slow commits.',
    unit: 's',
    queries: {
      '{{dc}} {{node}} as leader': quantileBy(
        0.99,
        'dc, node',
        `konsul_raft_leader_dispatch_log_seconds_bucket${IN_DC}`,
      ),
      '{{dc}} {{node}} as follower': quantileBy(
        0.99,
        'dc, node',
        `konsul_raft_rpc_append_entries_store_logs_seconds_bucket${IN_DC}`,
      ),
    },
  }),
  graph({
    title: 'Silence of followers, p99',
    description:
      'Time since the leader heard a follower. A leader steps down when a majority stays silent.',
    unit: 's',
    queries: {
      '{{dc}}': quantileBy(0.99, 'dc', `konsul_raft_leader_last_contact_seconds_bucket${IN_DC}`),
    },
  }),
  graph({
    title: 'Writes',
    description: 'Entries that the leader appends.',
    unit: 'ops',
    queries: { '{{dc}}': rateBy('dc', `konsul_raft_apply_total${IN_DC}`) },
  }),
  graph({
    title: 'Entries not applied yet',
    description: 'A server with a growing number cannot keep up.',
    queries: {
      '{{dc}} {{node}}': `konsul_raft_last_index${IN_DC} - konsul_raft_applied_index${IN_DC}`,
    },
  }),
  graph({
    title: 'Leadership',
    description: '1 while a server leads. Each step is an election.',
    queries: { '{{dc}} {{node}}': `konsul_server_is_leader${IN_DC}` },
  }),
];

const requests = (): readonly Panel[] => [
  graph({
    title: 'HTTP requests',
    description: 'The ten busiest routes.',
    unit: 'ops',
    queries: {
      '{{method}} {{path}}': `topk(10, ${rateBy('method, path', `konsul_api_http_seconds_count${IN_DC}`)})`,
    },
  }),
  graph({
    title: 'HTTP write time, p99',
    description: 'Reads are left out, because blocking queries wait on purpose.',
    unit: 's',
    queries: {
      '{{method}} {{path}}': quantileBy(
        0.99,
        'method, path',
        'konsul_api_http_seconds_bucket{dc=~"$dc",method!="GET"}',
      ),
    },
  }),
  graph({
    title: 'HTTP errors',
    description: 'By status. A read of a missing key counts as 404.',
    unit: 'ops',
    queries: { '{{dc}} {{status}}': rateBy('dc, status', `konsul_http_errors_total${IN_DC}`) },
  }),
  graph({
    title: 'DNS queries',
    description: 'By transport.',
    unit: 'ops',
    queries: {
      '{{dc}} {{transport}}': rateBy('dc, transport', `konsul_dns_queries_total${IN_DC}`),
    },
  }),
  graph({
    title: 'DNS time, p99',
    description: 'Time to answer a query.',
    unit: 's',
    queries: { '{{dc}}': quantileBy(0.99, 'dc', `konsul_dns_query_time_seconds_bucket${IN_DC}`) },
  }),
  graph({
    title: 'Calls to servers',
    description: 'Requests that other agents send to the servers.',
    unit: 'ops',
    queries: {
      '{{dc}} all': rateBy('dc', `konsul_rpc_server_calls_total${IN_DC}`),
      '{{dc}} failed': rateBy('dc', `konsul_rpc_server_failed_calls_total${IN_DC}`),
    },
  }),
];

const agents = (): readonly Panel[] => [
  graph({
    title: 'Members',
    description: 'The members of the LAN pool by state.',
    queries: {
      '{{dc}} {{node_state}}':
        'max by (dc, node_state) (konsul_memberlist_node_instances{dc=~"$dc",network="lan"})',
    },
  }),
  graph({
    title: 'Memory',
    description: 'The ten largest agent processes.',
    unit: 'bytes',
    queries: { '{{dc}} {{node}}': `topk(10, konsul_runtime_sys_bytes${IN_DC})` },
  }),
  graph({
    title: 'Releases',
    description: 'The number of agents by release and role.',
    queries: { '{{version}} {{role}}': `count by (version, role) (konsul_agent_info${IN_DC})` },
  }),
];

/** The servers, requests and agents of a datacenter. */
export function datacenterDashboard(): Dashboard {
  return board('datacenter', {
    Health: health(),
    Raft: raft(),
    Requests: requests(),
    Agents: agents(),
  })
    .withVariable(datacenterChoice())
    .build();
}

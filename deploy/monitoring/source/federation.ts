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
      title: 'Connected datacenters',
      description: 'Datacenters of the federation that answer.',
      queries: { '{{dc}}': `max by (dc) (konsul_federation_connected_datacenters${IN_DC})` },
    },
    ['text'],
  ),
  figure(
    {
      title: 'Unreachable datacenters',
      description: 'Datacenters that no server has a route to. `konsul explain` names the cause.',
      queries: {
        '{{dc}}': `sum by (dc) (max by (dc, datacenter) (konsul_reach_hops${IN_DC}) == bool 0)`,
      },
    },
    ['green', [1, 'red']],
  ),
  figure(
    {
      title: 'WAN gossip',
      description: 'The share of servers that are alive in the pools between datacenters.',
      unit: 'percentunit',
      queries: { '{{dc}}': `max by (dc) (konsul_federation_wan_gossip_health${IN_DC})` },
    },
    ['orange', [1, 'green']],
  ),
  figure(
    {
      title: 'Largest lag',
      description: 'How far global data is behind the primary.',
      unit: 's',
      queries: { '{{dc}}': `max by (dc) (konsul_federation_replication_lag_seconds${IN_DC})` },
    },
    ['green', [10, 'orange'], [60, 'red']],
  ),
];

const calls = (): readonly Panel[] => [
  graph({
    title: 'Calls',
    description: 'Counted in the datacenter where they begin.',
    unit: 'ops',
    queries: {
      '{{source_dc}} to {{target_dc}}': rateBy(
        'source_dc, target_dc',
        `konsul_cross_dc_queries_total${IN_DC}`,
      ),
    },
  }),
  graph({
    title: 'Call time',
    description: 'Without blocking queries.',
    unit: 's',
    queries: {
      '{{source_dc}} to {{target_dc}} median': quantileBy(
        0.5,
        'source_dc, target_dc',
        `konsul_cross_dc_query_duration_seconds_bucket${IN_DC}`,
      ),
      '{{source_dc}} to {{target_dc}} p99': quantileBy(
        0.99,
        'source_dc, target_dc',
        `konsul_cross_dc_query_duration_seconds_bucket${IN_DC}`,
      ),
    },
  }),
  graph({
    title: 'Hops',
    description: '1: a direct link. More: through relays. 0: no route.',
    queries: { '{{dc}} to {{datacenter}}': `max by (dc, datacenter) (konsul_reach_hops${IN_DC})` },
  }),
];

const globalData = (): readonly Panel[] => [
  graph({
    title: 'Replication lag',
    description: 'How far each secondary is behind the primary.',
    unit: 's',
    queries: {
      '{{source_dc}} to {{target_dc}}': `max by (source_dc, target_dc) (konsul_federation_replication_lag_seconds${IN_DC})`,
    },
  }),
  graph({
    title: 'Failed replication attempts',
    description: 'Failures since the last success.',
    queries: {
      '{{source_dc}} to {{target_dc}}': `max by (source_dc, target_dc) (konsul_federation_replication_failures${IN_DC})`,
    },
  }),
  graph({
    title: 'Replication traffic',
    description: 'Bytes sent and received to copy global data.',
    unit: 'Bps',
    queries: {
      '{{dc}} sent': rateBy('dc', `konsul_federation_replication_sent_bytes_total${IN_DC}`),
      '{{dc}} received': rateBy('dc', `konsul_federation_replication_received_bytes_total${IN_DC}`),
    },
  }),
  graph({
    title: 'Size',
    description: 'Keys and values, and their history.',
    unit: 'bytes',
    queries: {
      '{{dc}} data': `max by (dc) (konsul_global_bytes${IN_DC})`,
      '{{dc}} history': `max by (dc) (konsul_global_history_bytes${IN_DC})`,
    },
  }),
  graph({
    title: 'Quota',
    description: 'The used part of each quota. Only the primary has it.',
    unit: 'percentunit',
    queries: {
      '{{quota}}': 'max by (quota) (konsul_global_quota_used_ratio)',
    },
  }),
  graph({
    title: 'Refused writes',
    description: 'Global writes above the quota, or above the rate of their token.',
    unit: 'ops',
    queries: {
      '{{dc}} quota': rateBy('dc', `konsul_global_refused_quota_total${IN_DC}`),
      '{{dc}} rate': rateBy('dc', `konsul_global_refused_rate_total${IN_DC}`),
    },
  }),
];

/** The links between datacenters, and their global data. */
export function federationDashboard(): Dashboard {
  return board('federation', {
    Health: health(),
    'Calls between datacenters': calls(),
    'Global data': globalData(),
  })
    .withVariable(datacenterChoice())
    .build();
}

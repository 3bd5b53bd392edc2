import type { Dashboard } from '@grafana/grafana-foundation-sdk/dashboard';
import { board, graph, type Panel, rateBy } from './panels.js';

const gateways = (): readonly Panel[] => [
  graph({
    title: 'Open connections',
    description: 'Connections that the gateways pass on.',
    queries: { '{{datacenter}}': 'sum by (datacenter) (konsul_mesh_gateway_connections)' },
  }),
  graph({
    title: 'New connections',
    description: 'The source is `unknown` for callers from outside.',
    unit: 'ops',
    queries: {
      '{{source_dc}} to {{target_dc}}': rateBy(
        'source_dc, target_dc',
        'konsul_mesh_gateway_connections_total',
      ),
      'refused by {{instance}}': rateBy('instance', 'konsul_mesh_gateway_refused'),
    },
  }),
  graph({
    title: 'Traffic',
    description: 'Bytes from callers, and back to them.',
    unit: 'Bps',
    queries: {
      '{{source_dc}} to {{target_dc}} sent': rateBy(
        'source_dc, target_dc',
        'konsul_mesh_gateway_bytes_sent',
      ),
      '{{source_dc}} to {{target_dc}} received': rateBy(
        'source_dc, target_dc',
        'konsul_mesh_gateway_bytes_received',
      ),
    },
  }),
];

const proxies = (): readonly Panel[] => [
  graph({
    title: 'Incoming connections',
    description: 'A caller is refused if an intention denies it or its certificate is invalid.',
    unit: 'ops',
    queries: { '{{service}} {{result}}': rateBy('service, result', 'konsul_connect_connections') },
  }),
  graph({
    title: 'Outgoing connections',
    description: 'Calls of services to their upstreams.',
    unit: 'ops',
    queries: {
      '{{service}} to {{upstream}} {{result}}': rateBy(
        'service, upstream, result',
        'konsul_connect_upstream_connections',
      ),
    },
  }),
  graph({
    title: 'Traffic of services',
    description: 'Bytes from callers, and back to them.',
    unit: 'Bps',
    queries: {
      '{{service}} received': rateBy('service', 'konsul_connect_bytes_received'),
      '{{service}} sent': rateBy('service', 'konsul_connect_bytes_sent'),
    },
  }),
];

/** The gateways, and the proxies beside services. */
export function serviceTrafficDashboard(): Dashboard {
  return board('service traffic', { Gateways: gateways(), Proxies: proxies() }).build();
}

import { type DemoNode, type DemoTopology, datacenter, SERVER_COUNT } from './topology.js';

/** A datacenter of the tour that runs services. */
export type DemoDatacenter = 'dc1' | 'dc2';

/** The third datacenter of the tour, which only votes and holds the global data. */
export const WITNESS = 'dc3';

/** The tour cannot wait for the minutes that a real home should first be stable. */
const VOTER = 'global_data { automatic_failover = true, return_home_after = "3s" }';

/** Two datacenters of three servers and a client agent each, and a witness of one server. */
export const demoNodes: readonly DemoNode[] = [
  ...(['dc1', 'dc2'] as const)
    .flatMap((name) => datacenter(name, SERVER_COUNT, { 'client-1': '' }))
    .map((node) => (node.isServer ? { ...node, setting: VOTER } : node)),
  ...datacenter(WITNESS, 1).map((node) => ({ ...node, setting: 'global_data { witness = true }' })),
];

/**
 * The WAN pool is off: it would connect the datacenters automatically, but the tour demonstrates
 * network areas.
 */
export const tourTopology: DemoTopology = { nodes: demoNodes, hasWanPool: false, segments: [] };

/** The servers of a datacenter. */
export function serversOf(name: DemoDatacenter | typeof WITNESS): readonly DemoNode[] {
  return demoNodes.filter((node) => node.datacenter === name && node.isServer);
}

/** The client agent of a datacenter, to which the tour's commands send their requests. */
export function clientOf(name: DemoDatacenter): DemoNode {
  const client = demoNodes.find((node) => node.datacenter === name && !node.isServer);
  if (client === undefined) throw new Error(`${name} has no client agent`);
  return client;
}

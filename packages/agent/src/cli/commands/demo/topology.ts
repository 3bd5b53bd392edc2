/** An agent of a demo, whether or not it runs. */
export interface DemoNode {
  /** The unique name of the agent in log lines and tables: `dc1 server-1`. */
  readonly label: string;
  /** The node name, which is unique only within its datacenter. */
  readonly name: string;
  readonly datacenter: string;
  readonly isServer: boolean;
  /** The network segment of a client agent; empty for the default one. */
  readonly segment: string;
  /** Further configuration, in HCL. */
  readonly setting?: string;
}

/** The agents of a demo and the gossip pools that they can use. */
export interface DemoTopology {
  readonly nodes: readonly DemoNode[];
  /** Whether the servers open a port for the WAN pool. */
  readonly hasWanPool: boolean;
  /** The network segments that the servers bridge, beside the default one. */
  readonly segments: readonly string[];
}

/** The number of servers in a datacenter: enough to survive the loss of one. */
export const SERVER_COUNT = 3;

/**
 * The agents of a datacenter: servers named `server-1` and so on, then client agents.
 *
 * @param clients - maps the name of each client agent to its segment.
 */
export function datacenter(
  name: string,
  serverCount: number,
  clients: Readonly<Record<string, string>> = {},
): readonly DemoNode[] {
  const servers = Array.from({ length: serverCount }, (_, index) => `server-${index + 1}`);
  return [
    ...servers.map((server) => ({ name: server, isServer: true, segment: '' })),
    ...Object.entries(clients).map(([client, segment]) => ({
      name: client,
      isServer: false,
      segment,
    })),
  ].map((node) => ({ ...node, datacenter: name, label: `${name} ${node.name}` }));
}

/** The agents that an agent sees in its own gossip pool. */
export function poolOf(node: DemoNode, { nodes }: DemoTopology): readonly DemoNode[] {
  return nodes.filter(
    (other) =>
      other.datacenter === node.datacenter && (other.isServer || other.segment === node.segment),
  );
}

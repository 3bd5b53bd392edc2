import { silentMetrics } from '@konsul/runtime';
import { type Command, encodeCommand } from '../support/commands.js';
import { firstCommands, SECRETS } from './commands.js';
import { type AgentName, type ClusterChanges, SmallCluster } from './small-cluster.js';
import { Surfaces } from './surfaces.js';

export interface Setup {
  readonly cluster: SmallCluster;
  readonly surfaces: Surfaces;
  /** The names of all counted and sampled metrics so far. */
  readonly measured: string[];
  commit(command: Command): void;
  /** Repeats a request until its answer is cached. @returns the answer's index. */
  warm(url: string): Promise<string>;
}

/** A small cluster with its first data, and the surfaces of one of its agents. */
export function setUp(
  agent: AgentName,
  changes: ClusterChanges = {},
  responseCacheBytesMax = 1e6,
): Setup {
  const cluster = new SmallCluster(changes);
  const commit = (command: Command): void => void cluster.commit(encodeCommand(command));
  for (const command of firstCommands(cluster.clock.wallMs())) commit(command);
  const measured: string[] = [];
  const note = (name: string): void => void measured.push(name);
  const metrics = { ...silentMetrics, increment: note, sample: note };
  const settings = { defaultToken: SECRETS.direct, version: 0 };
  const surfaces = new Surfaces(cluster, agent, { settings, responseCacheBytesMax, metrics });
  const warm = async (url: string): Promise<string> => {
    await surfaces.get(url);
    const { headers } = await surfaces.get(url);
    cluster.calls.length = 0;
    measured.length = 0;
    return headers['X-Consul-Index'] ?? '';
  };
  return { cluster, surfaces, measured, commit, warm };
}

/** The endpoint names of all calls between agents so far, except blocking queries. */
export function plainCalls({ calls }: SmallCluster): string[] {
  return calls.filter(({ minIndex }) => minIndex === 0).map(({ endpoint }) => endpoint);
}

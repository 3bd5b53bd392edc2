import { type ClusterRecovery, recoverCluster } from '@konsul/raft';
import { formatEndpoint, silentMetrics } from '@konsul/runtime/internal';
import type { AgentConfig } from '../config/agent-config.js';
import { openDataDirectory } from '../config/data-directory.js';
import type { Host } from '../host.js';
import { createDiskStores } from './raft-group.js';

/**
 * Makes the server of a stopped agent the only member of its Raft group. `config` is the agent's
 * configuration.
 */
export async function recoverServer(
  config: AgentConfig,
  { disk, rng }: Host,
): Promise<ClusterRecovery> {
  const { datacenter, nodeName, isServer, nodeId, dataDirectory: path } = config;
  if (path === undefined) throw new Error('this server has no data directory');
  const options = { path, datacenter, nodeName, isServer, nodeId, disk, rng };
  const dataDirectory = await openDataDirectory(options);
  try {
    const address = formatEndpoint({ host: config.advertiseAddress, port: config.ports.server });
    const id = dataDirectory.nodeId;
    return await recoverCluster({
      ...createDiskStores(dataDirectory, { datacenter, nodeId: id, metrics: silentMetrics, rng }),
      rng,
      id,
      configuration: { voters: [{ id, address }] },
    });
  } finally {
    await dataDirectory.release();
  }
}

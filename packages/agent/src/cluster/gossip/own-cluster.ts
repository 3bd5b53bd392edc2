import type { DataDirectory } from '../../config/data-directory.js';
import type { AgentContext } from '../agent-context.js';
import { ClusterIdentity, clusterIdOf } from './cluster-identity.js';

/** Creates this server's {@link ClusterIdentity} from its configuration and data directory. */
export function ownCluster(
  { config, nodeId, logger }: AgentContext,
  dataDirectory: DataDirectory | undefined,
  announce: (clusterId: string) => Promise<void>,
): ClusterIdentity {
  const isAlone = config.isBootstrap || config.isDev;
  return new ClusterIdentity({
    datacenter: config.datacenter,
    store: dataDirectory,
    initialId: isAlone ? clusterIdOf([nodeId]) : undefined,
    announce,
    logger,
  });
}

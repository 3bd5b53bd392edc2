import type { Disk, Logger, Rng } from '@konsul/runtime';
import type { AgentConfig } from '../config/agent-config.js';
import { type DataDirectory, openDataDirectory } from '../config/data-directory.js';

/** Opens the agent's data directory; undefined: the agent has none. */
export async function openOwnDirectory(
  config: AgentConfig,
  host: { readonly disk: Disk; readonly rng: Rng; readonly logger: Logger },
): Promise<DataDirectory | undefined> {
  const { dataDirectory: path, consulDirectory: consulPath } = config;
  if (path === undefined) return undefined;
  const { datacenter, nodeName, isServer, nodeId } = config;
  const options = { ...host, path, datacenter, nodeName, isServer, nodeId };
  if (consulPath === undefined) return await openDataDirectory(options);
  const { takeOverConsul } = await import('./take-over-consul.js');
  return await takeOverConsul({ ...options, consulPath });
}

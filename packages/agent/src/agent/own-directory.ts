import type { Clock, Disk, Logger, Rng } from '@konsul/runtime';
import type { AgentConfig } from '../config/agent-config.js';
import { type DataDirectory, openDataDirectory } from '../config/data-directory.js';
import { type Conditions, conditionOf } from '../telemetry/conditions.js';

/**
 * Opens the agent's data directory; undefined: the agent has none.
 *
 * @param running - lets a client agent open it on a full disk.
 */
export async function openOwnDirectory(
  config: AgentConfig,
  host: { readonly disk: Disk; readonly rng: Rng; readonly logger: Logger },
  running?: { readonly clock: Clock; readonly conditions: Conditions },
): Promise<DataDirectory | undefined> {
  const { dataDirectory: path, consulDirectory: consulPath } = config;
  if (path === undefined) return undefined;
  const { datacenter, nodeName, isServer, nodeId } = config;
  const waiting = running && {
    clock: running.clock,
    condition: conditionOf(running.conditions, 'data-directory-full'),
  };
  const options = { ...host, path, datacenter, nodeName, isServer, nodeId, waiting };
  if (consulPath === undefined) return await openDataDirectory(options);
  const { takeOverConsul } = await import('./take-over-consul.js');
  return await takeOverConsul({ ...options, consulPath });
}

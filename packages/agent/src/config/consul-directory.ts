import type { ConfigHost } from './config-host.js';
import { IDENTITY_FILE } from './data-directory.js';

/** The folder in Consul's data directory for this agent's own files, since some names are the same. */
export const OWN_FOLDER = 'konsul';

/** Files that only Consul writes. An agent without them has `node_id` in its configuration. */
const CONSUL_FILES = ['node-id', 'checkpoint-signature', 'raft/raft.db', 'raft/peers.info'];

/**
 * Whether a directory is the data directory of a Consul agent.
 *
 * @param hasNodeId whether the configuration names the node's id.
 */
export function isConsulDirectory(
  path: string,
  { host, hasNodeId }: { readonly host: ConfigHost; readonly hasNodeId: boolean },
): boolean {
  const namesIn = (folder: string): readonly string[] => {
    try {
      return host.list(`${path}/${folder}`);
    } catch {
      // The agent reports an unreadable directory when it opens it.
      return [];
    }
  };
  const has = (file: string): boolean => {
    const at = file.lastIndexOf('/');
    return namesIn(file.slice(0, at + 1)).includes(file.slice(at + 1));
  };
  if (has(IDENTITY_FILE)) return false;
  if (CONSUL_FILES.some(has)) return true;
  // A directory of Konsul that has lost its identity file must stay an error.
  const isOurs =
    namesIn('raft').length > 0 ||
    [...namesIn('services'), ...namesIn('checks')].some((name) => name.endsWith('.json'));
  return hasNodeId && has('serf/local.snapshot') && !isOurs;
}

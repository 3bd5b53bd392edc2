import type { Clock } from '@konsul/runtime';
import type { Server } from '../../../../cluster/server.js';
import type { DataDirectory } from '../../../../config/data-directory.js';
import type { Recovery } from '../recovery.js';
import { planRecovery } from './recovery-rule.js';

/**
 * Creates a server's {@link Recovery}, which restores a Raft group that has permanently lost its
 * quorum.
 */
export function createRecovery(
  { group, lan }: Pick<Server, 'group' | 'lan'>,
  { clock }: { readonly clock: Clock },
  options: { readonly dataDirectory: DataDirectory | undefined; readonly recover: () => void },
): Recovery {
  const isOnDisk = options.dataDirectory !== undefined;
  return {
    plan: () => planRecovery({ ...group.raft.status(), members: lan.servers(), isOnDisk }),
    // Restart a little later, so that the caller gets the answer before the port closes.
    begin: () => clock.defer(options.recover),
  };
}

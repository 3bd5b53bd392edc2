import { BACKUP_SERVICE } from './agent-services.js';
import type { ConfiguredService } from './definitions.js';
import type { AgentSettings } from './settings.js';

/** Id of the check that receives the reports about backups. */
export const BACKUP_CHECK_ID: string = `service:${BACKUP_SERVICE}`;
/**
 * The maximum age of the newest good backup, as a multiple of the backup interval. An older backup
 * is reported as a fault.
 */
export const BACKUP_INTERVALS_MAX = 3;

/**
 * Returns the service that reports on backups, or an empty list on a client agent or if backups are
 * off. The report has its own service, because a critical check of the node, or of the servers'
 * service, would take healthy instances out of use. Its check also turns critical when no report
 * arrives in time.
 */
export function backupServices({
  backup,
  isServer,
}: Pick<AgentSettings, 'backup' | 'isServer'>): readonly ConfiguredService[] {
  if (backup.intervalMs === 0 || !isServer) return [];
  const ttlMs = backup.intervalMs * BACKUP_INTERVALS_MAX;
  const check = { id: BACKUP_CHECK_ID, name: 'Backups', ttlMs, status: 'warning' } as const;
  return [{ name: BACKUP_SERVICE, checks: [check] }];
}

import type { TlsCredentials } from '@konsul/rpc';
import type { Keyring } from '@konsul/swim';
import type { AgentConfig } from '../config/agent-config.js';
import { backupServices } from '../config/backup-service.js';
import { changedKeys } from '../config/changed-keys.js';
import { reloadedTls } from '../config/resolve-tls.js';
import { readReloadedMaterial } from '../config/tls-material.js';
import type { LiveConfig } from '../control/live-config.js';
import type { LocalServicesRuntime } from '../machine/local-services-options.js';
import type { HttpListeners } from '../surfaces/http/http-listeners.js';
import type { XdsListeners } from '../surfaces/xds/xds-listeners.js';
import type { AgentLogger } from '../telemetry/agent-logger.js';
import type { Watches } from '../watch/watches.js';

/** The parts of an agent to which a reload applies. */
export interface ReloadedParts {
  readonly config: LiveConfig;
  readonly logger: AgentLogger;
  readonly local: LocalServicesRuntime | undefined;
  readonly http: HttpListeners | undefined;
  readonly xds: XdsListeners | undefined;
  readonly watches: Watches | undefined;
  readonly keyring: Keyring | undefined;
  /** The TLS credentials of the server port. */
  readonly tls: TlsCredentials | undefined;
}

/**
 * Applies the settings that a running agent can change, and reports the changed keys that need a
 * restart. Reads certificates again even if their paths are the same.
 *
 * If a setting cannot be used, rejects with an AgentError `INVALID_CONFIG`, and changes no setting.
 */
export async function reloadAgent(parts: ReloadedParts, wanted: AgentConfig): Promise<void> {
  const { config, logger, local, http, xds, watches, tls: credentials } = parts;
  // Keep the service that shows the state of backups, because a reload does not change the backup
  // settings.
  const services = [...wanted.settings.services, ...backupServices(config.view)];
  const tls = reloadedTls(wanted, config.view);
  const next = { ...wanted, services, tls };
  const { reloaded, needRestart } = changedKeys(config.view.settings, next.settings, parts.keyring);
  // Run every step that can fail before the first change. `local.reload` is the last such step: it
  // checks all services and checks before it changes any.
  const material = readReloadedMaterial(next, config.view);
  const reloadHttps = http?.prepareReload(next);
  const reloadXds = xds?.prepareReload(next);
  await local?.reload(next);
  reloadHttps?.();
  reloadXds?.();
  if ((credentials === undefined) !== (material === undefined)) {
    logger.warn('turning TLS between servers on or off needs a restart');
  } else if (material !== undefined) credentials?.reload(material);
  const former = config.view.acl.tokens;
  config.take(next);
  const { agent, default: byDefault } = config.view.acl.tokens;
  if (agent !== former.agent || byDefault !== former.default) local?.tokensChanged();
  watches?.run(next.watches);
  logger.setLevel?.(next.logLevel);
  for (const warning of next.warnings) logger.warn(warning);
  logger.info('configuration reloaded', { changed: reloaded.join(', ') || 'no settings' });
  if (needRestart.length === 0) return;
  logger.warn('some changed keys take effect only after a restart', {
    keys: needRestart.join(', '),
  });
}

import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import { conditionOf } from '../../../../telemetry/conditions.js';
import { isDeletedBootstrap } from '../deleted-bootstrap.js';
import { tokensOf } from '../lookup.js';

const INTERVAL_MS = 5000;

/**
 * Reports while this server's configuration names a deleted bootstrap token. The server would create
 * it again if its datacenter lost its data. Every server checks its own files, also a follower.
 */
export function configuredTokens({ context, holder }: ServerParts): ServerModule {
  const { config, clock, rng, logger } = context;
  const condition = conditionOf(context.conditions, 'bootstrap-token-deleted');
  const check = (): void => {
    const secret = config.acl.tokens.initialManagement;
    const token = secret ? tokensOf(holder.state).bySecret(secret) : undefined;
    if (token !== undefined && isDeletedBootstrap(token)) {
      const isInFile = secret === config.security?.management_token;
      const key = isInFile
        ? 'management_token of the security file'
        : 'acl.tokens.initial_management';
      condition.raise(`${key} is the secret of a deleted token`);
    } else {
      condition.clear();
    }
  };
  let repeater: Repeater | undefined;
  return {
    start() {
      if (config.acl.isEnabled !== true) return;
      repeater = createRepeater({
        intervalMs: INTERVAL_MS,
        clock,
        rng,
        task: async () => check(),
        onError: (error) => logger.warn('failed to check the configured tokens', { error }),
      });
    },
    stop: () => repeater?.stop(),
  };
}

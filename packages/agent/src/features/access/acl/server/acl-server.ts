import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import { globalLogOf } from '../../../global/federation/server/federation-server.js';
import { aclBootstrap } from '../endpoints.js';
import { waitingChanges } from '../token-changes.js';
import { bootstrap } from './acl-bootstrap.js';
import { AclReconciler } from './acl-reconciler.js';
import { configuredTokens } from './configured-tokens.js';
import { changeFollower } from './token-changes/change-follower.js';
import { changeSource } from './token-changes/change-source.js';

/** Bootstraps access control, creates built-in policies and tokens, and deletes expired tokens. */
export function aclServer(server: ServerParts): ServerModule {
  const { context } = server;
  const { config, disk, logger } = context;
  const log = globalLogOf(server);
  const reconciler = new AclReconciler({ ...context, ...log });
  server.use(configuredTokens);
  const ends = [server.use(changeSource), server.use(changeFollower)];
  return {
    answers: [
      bind(waitingChanges, () => ends.flatMap(({ waiting }) => waiting.list())),
      bind(aclBootstrap, (token) => {
        if (config.acl.isBootstrapDisabled) {
          const reason = 'ACL bootstrap is turned off by acl.msp_disable_bootstrap';
          throw new RequestError('DENIED', `Permission denied: ${reason}`);
        }
        const { datacenter, dataDirectory, settings } = config;
        const { primaryDatacenter } = settings;
        const { initialAgent } = config.acl.tokens;
        return bootstrap(
          { ...log, datacenter, dataDirectory, primaryDatacenter, initialAgent, disk, logger },
          token,
        );
      }),
    ],
    begin: () => reconciler.begin(),
    end: () => reconciler.end(),
    stop: () => reconciler.stop(),
  };
}

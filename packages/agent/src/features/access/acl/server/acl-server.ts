import { bind, type ServerHalf, type ServerParts } from '../../../../cluster/server-half.js';
import { globalLogOf } from '../../../global/federation/server/federation-server.js';
import { aclBootstrap } from '../endpoints.js';
import { bootstrap } from './acl-bootstrap.js';
import { AclKeeper } from './acl-keeper.js';

/** Bootstraps access control, creates built-in policies and tokens, and deletes expired tokens. */
export function aclServer(server: ServerParts): ServerHalf {
  const { context } = server;
  const { config, disk, logger } = context;
  const log = globalLogOf(server);
  const keeper = new AclKeeper({ ...context, ...log });
  return {
    answers: [
      bind(aclBootstrap, (token) => {
        const { datacenter, dataDirectory, settings } = config;
        const { primaryDatacenter } = settings;
        return bootstrap(
          { ...log, datacenter, dataDirectory, primaryDatacenter, disk, logger },
          token,
        );
      }),
    ],
    begin: () => keeper.begin(),
    end: () => keeper.end(),
    stop: () => keeper.stop(),
  };
}

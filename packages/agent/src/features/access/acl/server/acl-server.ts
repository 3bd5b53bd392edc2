import { bind, type ServerHalf, type ServerParts } from '../../../../cluster/server-half.js';
import {
  federationServer,
  globalLogOf,
} from '../../../global/federation/server/federation-server.js';
import { aclBootstrap, aclReplication } from '../endpoints.js';
import { bootstrap } from './acl-bootstrap.js';
import { AclKeeper } from './acl-keeper.js';

/** Bootstraps access control, creates built-in policies and tokens, and deletes expired tokens. */
export function aclServer(server: ServerParts): ServerHalf {
  const { context, use } = server;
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
      bind(aclReplication, () => use(federationServer).federation.aclReplication()),
    ],
    begin: () => keeper.begin(),
    end: () => keeper.end(),
    stop: () => keeper.stop(),
  };
}

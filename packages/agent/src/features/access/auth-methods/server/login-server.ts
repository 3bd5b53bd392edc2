import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import {
  federationServer,
  globalLogOf,
} from '../../../global/federation/server/federation-server.js';
import { aclLogin } from '../endpoints.js';
import { LoginHandler } from './login-handler.js';

/** The part of logins that runs only on servers. */
export function loginServer(server: ServerParts): ServerModule {
  const { context } = server;
  const { datacenter } = context.config;
  const { requests } = server.use(federationServer).federation;
  const handler = new LoginHandler({
    ...context,
    ...globalLogOf(server),
    datacenter,
    writeGlobally: (endpoint, input) => requests.writeAsHome(endpoint, input),
  });
  return { answers: [bind(aclLogin, (request) => handler.login(request))] };
}

import { bind, type ServerHalf, type ServerParts } from '../../../../cluster/server-half.js';
import { globalLogOf } from '../../../global/federation/server/federation-server.js';
import { aclLogin } from '../endpoints.js';
import { LoginDesk } from './login-desk.js';

/** The part of logins that runs only on servers. */
export function loginServer(server: ServerParts): ServerHalf {
  const { context } = server;
  const { datacenter } = context.config;
  const desk = new LoginDesk({ ...context, ...globalLogOf(server), datacenter });
  return { answers: [bind(aclLogin, (request) => desk.login(request))] };
}

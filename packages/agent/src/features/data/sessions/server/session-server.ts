import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { sessionRenew } from '../endpoints.js';
import { SessionReaper } from './session-reaper.js';

/** Ends sessions that are not renewed in time. */
export function sessionServer({ context, holder, consensus }: ServerParts): ServerModule {
  const reaper = new SessionReaper({ ...context, holder, consensus });
  return {
    answers: [bind(sessionRenew, ({ name }) => reaper.renew(name))],
    begin: () => reaper.begin(),
    end: () => reaper.end(),
    stop: () => reaper.stop(),
  };
}

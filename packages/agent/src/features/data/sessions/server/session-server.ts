import { bind, type ServerHalf, type ServerParts } from '../../../../cluster/server-half.js';
import { sessionRenew } from '../endpoints.js';
import { SessionKeeper } from './session-keeper.js';

/** Ends sessions that are not renewed in time. */
export function sessionServer({ context, holder, consensus }: ServerParts): ServerHalf {
  const keeper = new SessionKeeper({ ...context, holder, consensus });
  return {
    answers: [bind(sessionRenew, ({ name }) => keeper.renew(name))],
    begin: () => keeper.begin(),
    end: () => keeper.end(),
    stop: () => keeper.stop(),
  };
}

import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { agentlessEdit, agentlessHeartbeat, agentlessRegister } from '../endpoints.js';
import type { CheckRule } from './definitions.js';
import { InstanceKeeper } from './instance-keeper.js';
import { Registrations } from './registrations.js';

const onlyTtl: CheckRule = ({ ttlMs }) =>
  ttlMs === undefined ? 'without a local agent, a check needs a TTL' : undefined;

/** Answers the calls of instances without an agent, and watches over them while this server leads. */
export function agentlessServer(server: ServerParts): ServerModule {
  const keeper = new InstanceKeeper(server);
  const registrations = new Registrations(server, onlyTtl, keeper);
  return {
    answers: [
      bind(agentlessHeartbeat, (heartbeat, caller) => keeper.heartbeat(heartbeat, caller)),
      bind(agentlessRegister, async (request) => {
        await keeper.restored();
        return await registrations.register(request);
      }),
      bind(agentlessEdit, async (request, caller) => {
        await keeper.restored();
        return await registrations.edit(request, caller);
      }),
    ],
    begin: () => keeper.begin(),
    end: () => keeper.end(),
  };
}

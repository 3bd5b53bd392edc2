import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { agentlessEdit, agentlessHeartbeat, agentlessRegister } from '../endpoints.js';
import { InstanceKeeper } from './instance-keeper.js';
import { Probes } from './probes/probes.js';
import { checkRuleOf } from './probes/server-rule.js';
import { Registrations } from './registrations.js';

/** Answers the calls of instances without an agent, and watches over them while this server leads. */
export function agentlessServer(server: ServerParts): ServerModule {
  const keeper = new InstanceKeeper(server);
  const registrations = new Registrations(server, checkRuleOf(server), keeper);
  const probes = new Probes(server, (key, checkId, result) => keeper.probed(key, checkId, result));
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
    methods: probes.methods,
    begin() {
      keeper.begin();
      probes.begin();
    },
    end() {
      probes.end();
      keeper.end();
    },
    stop: () => probes.stop(),
  };
}

import { valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { serviceIds } from '../../name-lists.js';
import { servicesOfFiles } from './service-files.js';

/** `services deregister`. Source: Consul's command of that name. */
export const servicesDeregister: CliCommand = {
  usage: '[options] [FILE_OR_DIRECTORY...]',
  help: 'Removes services from the agent: those that the given files and directories define, or the one that -id names. A service that is defined in the configuration files of the agent is registered again at the next reload or restart.',
  flags: [
    ...serverFlags,
    ...valueFlags({
      id: 'Id of the service.',
      address: 'The address of an instance without a local agent. A local agent ignores it.',
    }),
  ],
  async run({ client, flags, host, positionals, suggestions, say }) {
    const id = flags.text('id');
    if ((id === undefined) === (positionals.length === 0)) {
      const detail =
        id === undefined
          ? 'Service deregistration requires at least one argument or -id.'
          : 'Service deregistration takes files or -id, not both.';
      throw new AgentError('INVALID_USAGE', detail);
    }
    const ids =
      id === undefined
        ? (await servicesOfFiles(positionals, host)).map((service) => service.id ?? service.name)
        : [id];
    for (const service of ids) {
      const call = client.call('PUT /v1/agent/service/deregister/*id', {
        params: { id: service },
        query: { address: flags.text('address') },
      });
      const words = `Error deregistering service ${JSON.stringify(service)}`;
      await attempt(words, call).catch((error: unknown) => {
        suggestions.notFound(serviceIds, service);
        throw error;
      });
      say(`Deregistered service: ${service}`);
    }
    return 0;
  },
};

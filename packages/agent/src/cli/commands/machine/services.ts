import { AgentError } from '../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { formatFlag, sayJson, wantsJson } from '../../json-output.js';
import { oneLine } from '../../printable.js';

export const machineServicesList: CliCommand = {
  usage: '[options]',
  help: "Lists the services that every machine of a datacenter may register on its own node: those in the leader's security file, and those that an operator has added, without those that one has removed.",
  flags: [...serverFlags, ...formatFlag],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const call = client.call('GET /v1/operator/machines/services');
    const names = await attempt('Error listing services', call);
    if (isJson) return sayJson(say, names);
    for (const name of names) say(oneLine(name));
    return 0;
  },
};

export const machineServicesAdd: CliCommand = {
  usage: '[options] SERVICE...',
  help: 'Lets every machine of a datacenter register these services and their sidecars on its own node, from its configuration files. Any machine can then get calls for them. It gets no certificate of these services. Names are case-sensitive.',
  flags: serverFlags,
  async run({ client, positionals, say }) {
    for (const name of namesOf(positionals)) {
      const call = client.call('PUT /v1/operator/machines/service/*name', { params: { name } });
      await attempt('Error adding the service', call);
      say(`Machines may register "${name}".`);
    }
    return 0;
  },
};

export const machineServicesRemove: CliCommand = {
  usage: '[options] SERVICE...',
  help: "Stops machines from registering or changing these services with their own tokens, also if the servers' security file names them. Instances that are registered stay until their agents remove them.",
  flags: serverFlags,
  async run({ client, positionals, say }) {
    const names = namesOf(positionals);
    const before = client.call('GET /v1/operator/machines/services');
    // The right to change the list does not include that to read it.
    const listed = await before.catch(() => names);
    for (const name of names) {
      const call = client.call('DELETE /v1/operator/machines/service/*name', { params: { name } });
      await attempt('Error removing the service', call);
      say(
        listed.includes(name)
          ? `Machines may not register "${name}". Registered instances stay.`
          : `"${name}" was not listed.`,
      );
    }
    return 0;
  },
};

function namesOf(positionals: readonly string[]): readonly string[] {
  const names = positionals.flatMap((text) => text.split(',')).filter((name) => name !== '');
  if (names.length > 0) return names;
  throw new AgentError('INVALID_USAGE', 'Name at least one service');
}

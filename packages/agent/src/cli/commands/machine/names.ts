import { formatTable } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { formatFlag, sayJson, wantsJson } from '../../json-output.js';
import { oneLine } from '../../printable.js';

export const machineList: CliCommand = {
  usage: '[options]',
  help: 'Lists the enrolled machines of a datacenter, the banned names, and the machines that the leader has refused in the last 30 s, with the reason.',
  flags: [...serverFlags, ...formatFlag],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const call = client.call('GET /v1/operator/machines');
    const machines = await attempt('Error listing machines', call);
    if (isJson) return sayJson(say, machines);
    if (machines.length === 0) {
      say(
        'No machine has enrolled. Machines do so with the files that "konsul secure init" writes without -shared.',
      );
      return 0;
    }
    const rows = machines.map(({ Name, Status, Address, Since, Reason }) =>
      [Name, Status, Address, Since.replace(/\.\d+Z$/, 'Z'), Reason].map(oneLine),
    );
    say(formatTable([['Name', 'Status', 'Address', 'Since', 'Note'], ...rows]));
    return 0;
  },
};

export const machineRevoke: CliCommand = {
  usage: '[options] NAME',
  help: 'Revokes the token and the certificate of a machine, closes its connections to the servers, removes its node with all services, and bans its name. The machine still has the enrolment secret and the gossip key, so replace both next.',
  flags: serverFlags,
  async run({ client, positionals, say }) {
    const name = nameOf(positionals);
    const call = client.call('PUT /v1/operator/machines/revoke/*name', { params: { name } });
    const { WasEnrolled } = await attempt('Error revoking the machine', call);
    say(
      WasEnrolled
        ? `Revoked "${name}": its token and certificate are invalid, its node is removed, and its name is banned.`
        : `No machine was enrolled as "${name}", so no token or certificate was revoked. The name is banned, and has no node.`,
    );
    say(
      'Its security file can still enrol a machine under another name. Replace the enrolment secret:',
    );
    say('    konsul machine replace-secret CLIENT_FILE SERVER_FILE');
    say('It also has the gossip key. To replace that, see: konsul secure update -help');
    return 0;
  },
};

export const machineAllow: CliCommand = {
  usage: '[options] NAME',
  help: 'Lifts the ban on the name of a revoked machine, or of a server. A machine then needs the current enrolment secret to enrol under it; the old token and certificate stay invalid.',
  flags: serverFlags,
  async run({ client, positionals, say }) {
    const name = nameOf(positionals);
    const call = client.call('PUT /v1/operator/machines/allow/*name', { params: { name } });
    const { WasBarred } = await attempt('Error lifting the ban', call);
    say(WasBarred ? `The name "${name}" is not banned any more.` : `"${name}" was not banned.`);
    return 0;
  },
};

function nameOf(positionals: readonly string[]): string {
  refuseMore(positionals, 1);
  const [name] = positionals;
  if (name) return name;
  throw new AgentError('INVALID_USAGE', 'Name the machine, as "konsul machine list" shows it');
}

import type * as api from '@konsul/client/api';
import { formatGoDuration } from '@konsul/runtime';
import { formatTable } from '@konsul/runtime/command-line';
import { attempt, refuseMore } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand, CommandContext } from '../../../command.js';
import { areaFlags, areaId } from './area-id.js';

const HEAD = ['Area', 'Node', 'Address', 'Status', 'Build', 'Protocol', 'DC', 'RTT'];
const WORDS = 'Error getting members of area';

/** `operator area members`. Source: Consul's command of that name. */
export const areaMembers: CliCommand = {
  usage: '[options]',
  help: 'Lists the servers of one network area, or of all.',
  flags: [...serverFlags, ...areaFlags],
  async run(context) {
    refuseMore(context.positionals, 0);
    const rows: string[][] = [];
    for (const id of await chosenAreas(context)) {
      const call = context.client.call('GET /v1/operator/area/:id/members', { params: { id } });
      const members = await attempt(WORDS, call);
      rows.push(...members.map((member) => row(id, member)).sort(byName));
    }
    context.say(formatTable([HEAD, ...rows]));
    return 0;
  },
};

async function chosenAreas(context: CommandContext): Promise<string[]> {
  const { client, flags } = context;
  const isOne = flags.text('id') !== undefined || flags.text('peer-datacenter') !== undefined;
  if (isOne) return [await areaId(context)];
  const areas = await attempt('Error listing areas', client.call('GET /v1/operator/area'));
  return areas.map((area) => area.ID);
}

function byName([, left = '']: readonly string[], [, right = '']: readonly string[]): number {
  return left < right ? -1 : 1;
}

function row(id: string, member: api.AreaMember): string[] {
  const host = member.Addr;
  const rttNs = member.RTT;
  return [
    id,
    member.Name,
    `${host.includes(':') ? `[${host}]` : host}:${member.Port}`,
    member.Status,
    member.Build,
    String(member.Protocol),
    member.Datacenter,
    rttNs < 0 ? '(unknown)' : formatGoDuration(rttNs),
  ];
}

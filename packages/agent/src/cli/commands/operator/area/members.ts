import type * as api from '@konsul/client/api';
import { formatTable } from '@konsul/runtime/command-line/internal';
import { formatGoDuration } from '@konsul/runtime/internal';
import { attempt, refuseMore } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand, CommandContext } from '../../../command.js';
import { formatFlag, sayJson, wantsJson } from '../../../json-output.js';
import { areaFlags, areaId } from './area-id.js';

const HEAD = ['Area', 'Node', 'Address', 'Status', 'Build', 'Protocol', 'DC', 'RTT'];
const WORDS = 'Error getting members of area';

/** `operator area members`. Source: Consul's command of that name. */
export const areaMembers: CliCommand = {
  usage: '[options]',
  help: 'Lists the servers of one network area, or of all.',
  flags: [...serverFlags, ...areaFlags, ...formatFlag],
  async run(context) {
    refuseMore(context.positionals, 0);
    const isJson = wantsJson(context.flags);
    const all: (api.AreaMember & { readonly Area: string })[] = [];
    for (const id of await chosenAreas(context)) {
      const call = context.client.call('GET /v1/operator/area/:id/members', { params: { id } });
      const members = await attempt(WORDS, call);
      all.push(...members.map((member) => ({ Area: id, ...member })).sort(byName));
    }
    if (isJson) return sayJson(context.say, all);
    context.say(formatTable([HEAD, ...all.map((member) => row(member.Area, member))]));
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

function byName(left: api.AreaMember, right: api.AreaMember): number {
  return left.Name < right.Name ? -1 : 1;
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

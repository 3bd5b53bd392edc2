import type * as api from '@konsul/client/api';
import { booleanFlags, formatTable, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../errors.js';
import { attempt, refuseMore } from '../attempt.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand } from '../command.js';
import { formatFlag, sayJson, wantsJson } from '../json-output.js';
import { sortedEntries } from '../sorted-entries.js';

const STATUS_WORDS: readonly string[] = ['none', 'alive', 'leaving', 'left', 'failed'];
const EXIT_NO_MATCH = 2;
const NO_WAN_POOL =
  'This agent has no WAN pool: it is a client, or ports.serf_wan is -1. Ask a server with -http-addr.';
// The warning for an empty list. The agent itself is always a member, so an empty list means that
// access control hides all members.
const ALL_HIDDEN =
  'No members match: access control hides all of them. Show a token that may read nodes, by -token or CONSUL_HTTP_TOKEN.';

/** `members`. Source: Consul's command of that name. */
export const members: CliCommand = {
  usage: '[options]',
  help: 'Lists the members of the cluster with their states, as one agent knows them.',
  flags: [
    ...clientFlags,
    ...formatFlag,
    ...booleanFlags({
      detailed: 'Show all tags.',
      wan: 'List the members of the WAN pool, which are servers. The agent must be a server.',
    }),
    ...valueFlags({
      filter: 'Filter expression that members must match.',
      segment: 'List the members of this segment only.',
      status: 'Regular expression for the status.',
    }),
  ],
  async run({ client, flags, positionals, say, complain }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const pattern = statusPattern(flags.text('status') ?? '.*');
    const isWan = flags.isOn('wan');
    const call = client.call('GET /v1/agent/members', {
      query: {
        wan: isWan,
        segment: isWan ? undefined : (flags.text('segment') ?? '_all'),
        filter: flags.text('filter'),
      },
    });
    const list = await attempt('Error retrieving members', call);
    const shown = (list ?? [])
      .map(readMember)
      .filter((member) => pattern.test(member.status))
      .sort(compareMembers);
    if (isJson)
      sayJson(
        say,
        shown.map(({ answer }) => answer),
      );
    if (shown.length === 0) {
      const isNarrowed = ['filter', 'segment'].some((name) => flags.text(name) !== undefined);
      const isAllHidden = (list ?? []).length === 0 && !isNarrowed;
      if (isWan && list === null) complain(NO_WAN_POOL);
      else complain(isAllHidden ? ALL_HIDDEN : 'No members match.');
      return EXIT_NO_MATCH;
    }
    if (!isJson)
      say(formatTable(flags.isOn('detailed') ? detailedRows(shown) : standardRows(shown)));
    return 0;
  },
};

interface Member {
  readonly answer: api.AgentMember;
  readonly name: string;
  readonly address: string;
  readonly status: string;
  readonly isServer: boolean;
  readonly tags: ReadonlyMap<string, string>;
}

function statusPattern(text: string): RegExp {
  try {
    return new RegExp(`^(?:${text})$`);
  } catch {
    const known = STATUS_WORDS.slice(1).join(', ');
    const detail = `-status is not a regular expression: ${JSON.stringify(text)}; it is compared with ${known}`;
    throw new AgentError('INVALID_USAGE', detail);
  }
}

function readMember(member: api.AgentMember): Member {
  const host = member.Addr;
  const tags = new Map(sortedEntries(member.Tags));
  return {
    answer: member,
    name: member.Name,
    address: `${host.includes(':') ? `[${host}]` : host}:${member.Port}`,
    status: STATUS_WORDS[member.Status] ?? 'unknown',
    isServer: tags.get('role') === 'consul',
    tags,
  };
}

/** Sorts members: servers first, then by segment and name. */
function compareMembers(one: Member, other: Member): number {
  if (one.isServer !== other.isServer) return one.isServer ? -1 : 1;
  const [left, right] = [one, other].map(
    ({ tags, name }) => `${tags.get('segment') ?? ''} ${name}`,
  );
  return (left ?? '') < (right ?? '') ? -1 : 1;
}

function standardRows(list: readonly Member[]): string[][] {
  const head = ['Node', 'Address', 'Status', 'Type', 'Build', 'Protocol', 'DC', 'Segment'];
  const rows = list.map(({ name, address, status, isServer, tags }) => {
    const role = tags.get('role');
    const type = isServer ? 'server' : role === 'node' ? 'client' : 'unknown';
    const build = (tags.get('build') ?? '').split(':')[0] || '<unknown>';
    const segment = isServer ? '<all>' : tags.get('segment') || '<default>';
    const protocol = tags.get('vsn') ?? '';
    return [name, address, status, type, build, protocol, tags.get('dc') ?? '', segment];
  });
  return [head, ...rows];
}

function detailedRows(list: readonly Member[]): string[][] {
  const rows = list.map(({ name, address, status, tags }) => {
    const pairs = [...tags].map(([key, value]) => `${key}=${value}`);
    return [name, address, status, pairs.join(',')];
  });
  return [['Node', 'Address', 'Status', 'Tags'], ...rows];
}

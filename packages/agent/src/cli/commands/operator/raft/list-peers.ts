import type * as api from '@konsul/client/api';
import { booleanFlags, formatTable } from '@konsul/runtime/command-line/internal';
import { attempt, refuseMore } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand } from '../../../command.js';
import { formatFlag, sayJson, wantsJson } from '../../../json-output.js';

const HEAD = ['Node', 'ID', 'Address', 'State', 'Voter', 'RaftProtocol'];
/**
 * Printed instead of a server's index or lag when that is unknown, for example without a leader.
 */
const UNKNOWN = '(unknown)';

/** `operator raft list-peers`. Source: Consul's command of that name. */
export const raftListPeers: CliCommand = {
  usage: '[options]',
  help: 'Lists the servers of the Raft configuration.',
  flags: [
    ...serverFlags,
    ...formatFlag,
    ...booleanFlags({ detailed: 'Has no effect: the progress of each server is always shown.' }),
  ],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const words = 'Error getting peers: Failed to retrieve raft configuration';
    const answer = await attempt(words, client.call('GET /v1/operator/raft/configuration'));
    const servers = answer.Servers;
    if (isJson) return sayJson(say, servers);
    // Some agents do not report the servers' indexes.
    const hasIndex = servers.some((server) => server.LastIndex !== undefined);
    const leader = servers.find((server) => server.Leader);
    const leaderIndex = leader?.LastIndex;
    const head = hasIndex ? [...HEAD, 'Commit Index', 'Trails Leader By'] : HEAD;
    const rows = servers.map((server) => [
      server.Node,
      server.ID,
      server.Address,
      server.Leader ? 'leader' : 'follower',
      String(server.Voter),
      server.ProtocolVersion,
      ...(hasIndex ? progress(server, leaderIndex) : []),
    ]);
    say(formatTable([head, ...rows]));
    return 0;
  },
};

function progress(server: api.RaftServer, leaderIndex: number | undefined): string[] {
  const index = server.LastIndex;
  return [
    index === undefined ? UNKNOWN : String(index),
    server.Leader ? '-' : trail(index, leaderIndex),
  ];
}

function trail(index: number | undefined, leaderIndex: number | undefined): string {
  if (index === undefined || leaderIndex === undefined) return UNKNOWN;
  const behind = Math.max(0, leaderIndex - index);
  return `${behind} ${behind === 1 ? 'commit' : 'commits'}`;
}

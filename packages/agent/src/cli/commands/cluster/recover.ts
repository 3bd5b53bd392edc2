import type * as api from '@konsul/client/api';
import { booleanFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { isConfirmed } from '../../confirm.js';

/** Maximum time until the restarted server is the leader. */
const LEAD_WAIT_MS = 60_000;
const LOOK_INTERVAL_MS = 250;

/** `cluster recover`. */
export const clusterRecover: CliCommand = {
  usage: '[options]',
  help: 'Recovers a datacenter that has permanently lost its quorum. The server at -http-addr becomes the only Raft voter, and so the leader. Writes that this server never received are lost. If several voters survive, run it only on the one with the highest last_log_index in "konsul info". The command is refused while there is a leader, or while a majority of the voters is alive. A voter that has returned with an empty data directory counts as failed. Afterwards, start new servers and join them to this one.',
  flags: [
    ...clientFlags,
    ...booleanFlags({
      yes: 'Proceed without asking. Otherwise the command says what it would do and, in a terminal, asks for confirmation.',
    }),
    ...valueFlags({ format: 'pretty, or json for tools.' }),
  ],
  async run(context) {
    const { client, flags, positionals, say } = context;
    refuseMore(positionals, 0);
    const plan = await attempt(
      'Error reading the Raft state of the server',
      client.call('GET /v1/operator/raft/recover'),
    );
    const refusal = plan.Refusal;
    if (refusal !== '')
      throw new AgentError('INVALID_USAGE', `Cannot recover, so nothing was changed: ${refusal}`);
    if (!(await isConfirmed(context, wordsOf(plan)))) return 2;
    await attempt(
      'Error: the recovery was refused',
      client.request('PUT /v1/operator/raft/recover'),
    );
    const leader = await leaderAfter(context);
    if (flags.text('format') === 'json') say(JSON.stringify({ Leader: leader }));
    else if (leader !== '')
      say(
        `There is a leader again: ${leader}. Next, start new servers and join them to it. Check them with "konsul operator raft list-peers".`,
      );
    if (leader !== '') return 0;
    throw new AgentError(
      'UNREACHABLE',
      'The recovery was started, but the server reports no leader after a minute. Read its log, and check again with "konsul operator raft list-peers"',
    );
  },
};

function wordsOf(plan: api.RaftRecoveryPlan): readonly string[] {
  const namesOf = (servers: api.RaftRecoveryPlan['Lost']): string =>
    servers.map((server) => `${server.Node} (${server.Address})`).join(', ');
  const alive = namesOf(plan.Alive);
  const withoutVote = namesOf(plan.AliveWithoutVote ?? []);
  const uncertain = plan.UncertainEntries;
  return [
    `This server becomes the only voter, with its Raft log up to index ${plan.LastIndex}. The agent restarts itself, which closes its connections.`,
    `These failed servers are removed from Raft: ${namesOf(plan.Lost)}.`,
    'Those that run again with empty data directories then rejoin by themselves.',
    'Writes that they committed but this server never received are lost.',
    ...(uncertain === 0
      ? []
      : [
          `Log entries that may be uncommitted: ${uncertain}. The recovery commits them, even if their clients saw an error.`,
        ]),
    'First make sure that the failed servers are stopped, or have lost their data. If they still run behind a network partition, two clusters will accept writes (split brain).',
    ...(alive === ''
      ? []
      : [
          `Other voters are alive: ${alive}. Run "konsul info" on each, and recover only the server with the highest last_log_index. The others then join it.`,
        ]),
    ...(withoutVote === ''
      ? []
      : [
          `Non-voters are alive: ${withoutVote}. Run "konsul info" on each. If its commit_index is above ${plan.LastIndex}, it has writes that this server lacks: run "konsul snapshot save -stale FILE" there first. After the recovery, run "konsul snapshot restore FILE", and restart each such non-voter with an empty data directory.`,
        ]),
  ];
}

/**
 * Waits until the restarted server reports a leader. Returns that leader, or an empty string after
 * the time limit.
 */
async function leaderAfter({ client, host }: CommandContext): Promise<string> {
  host.progress?.describe('Waiting until the server has restarted and leads');
  for (let waitedMs = 0; waitedMs < LEAD_WAIT_MS; waitedMs += LOOK_INTERVAL_MS) {
    await host.pause(LOOK_INTERVAL_MS);
    const leader = await client.call('GET /v1/status/leader').catch((error: unknown) => {
      // The agent does not answer while it restarts.
      if (error instanceof AgentError) return '';
      throw error;
    });
    if (leader !== '') return leader;
  }
  return '';
}

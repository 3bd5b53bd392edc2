import type * as api from '@konsul/client/api';
import { booleanFlags, valueFlags } from '@konsul/runtime/command-line';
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
  help: 'Makes the server at -http-addr the only Raft member of its datacenter, so that it can lead again after the quorum was lost for good. Writes that this server never received are lost. The command is refused while there is a leader, or while a majority of the voters is alive. Afterwards, start new servers and let them join this one.',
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
      'Error asking the server how it stands',
      client.call('GET /v1/operator/raft/recover'),
    );
    const refusal = plan.Refusal;
    if (refusal !== '') throw new AgentError('INVALID_USAGE', `Nothing to recover: ${refusal}`);
    if (!(await isConfirmed(context, wordsOf(plan)))) return 2;
    await attempt(
      'Error: the recovery was refused',
      client.request('PUT /v1/operator/raft/recover'),
    );
    const leader = await leaderAfter(context);
    if (flags.text('format') === 'json') say(JSON.stringify({ Leader: leader }));
    else if (leader !== '')
      say(`There is a leader again: ${leader}. Start new servers to join it.`);
    if (leader !== '') return 0;
    throw new AgentError('UNREACHABLE', 'The server does not lead yet; see its log');
  },
};

function wordsOf(plan: api.RaftRecoveryPlan): readonly string[] {
  const namesOf = (servers: api.RaftRecoveryPlan['Lost']): string =>
    servers.map((server) => `${server.Node} (${server.Address})`).join(', ');
  const alive = namesOf(plan.Alive);
  const withoutVote = namesOf(plan.AliveWithoutVote ?? []);
  const uncertain = plan.UncertainEntries;
  return [
    `This server goes on alone, from entry ${plan.LastIndex} of its log. It restarts in place; connections to it end.`,
    `Taken for lost: ${namesOf(plan.Lost)}.`,
    'What they had accepted and this server never heard of is lost.',
    ...(uncertain === 0
      ? []
      : [
          `${uncertain} entries of which nobody knows whether they were accepted count as accepted.`,
        ]),
    'Should the others still run behind a broken link, there would be two clusters: make sure that they do not.',
    ...(alive === ''
      ? []
      : [
          `Alive too: ${alive}. Recover one server only, the one with the highest last_log_index ("info"); the others join it.`,
        ]),
    ...(withoutVote === ''
      ? []
      : [
          `Alive without a vote: ${withoutVote}. One whose commit_index ("info") is above ${plan.LastIndex} has writes that this server lacks, and cannot follow it. Run "snapshot save -stale" there first. After the recovery, restore that file, and start each such server with an empty data directory.`,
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

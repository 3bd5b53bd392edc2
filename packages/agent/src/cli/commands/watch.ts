import { booleanFlags, type FlagValues, valueFlags } from '@konsul/runtime/command-line/internal';
import { type WatchSubject, watchProblem } from '../../config/watch-subject.js';
import { AgentError } from '../../errors.js';
import { inShell } from '../../outgoing/shell.js';
import { runWatch, type WatchChange } from '../../watch/run-watch.js';
import { type CheckedSubject, readWatch } from '../../watch/watch-read.js';
import { WatchResult } from '../../watch/watch-result.js';
import { asDaemon } from '../as-daemon.js';
import { attempt } from '../attempt.js';
import { serverFlags } from '../client-flags.js';
import type { CliCommand, CommandContext } from '../command.js';

const WORDS = 'Error querying Konsul agent';

/** `watch`. Source: Consul's command of that name. */
export const watch: CliCommand = {
  usage: '[options] [PROGRAM [ARGUMENT...]]',
  help: 'Runs a program with the current data, and again whenever the data changes, until the program fails. The program gets the data as JSON on standard input, and the index in CONSUL_INDEX. Without a program, the data is printed once.',
  flags: [
    ...serverFlags,
    ...valueFlags({
      type: 'Subject of the watch: key, keyprefix, services, nodes, service, checks, event, agent_service, connect_roots or connect_leaf.',
      filter: 'A filter expression that items must match.',
      key: 'The key to watch, for -type=key.',
      name: 'The name of the events to watch, for -type=event. Default: all.',
      prefix: 'The prefix to watch, for -type=keyprefix.',
      service: 'The service to watch, for the types service, checks and connect_leaf.',
      'service-id': 'The id of the service to watch, for -type=agent_service.',
      state: 'The state of the checks to watch, for -type=checks. Default: any.',
      tag: 'A tag that instances must have, for -type=service. Repeatable.',
    }),
    ...booleanFlags({
      passingonly: 'Only instances whose checks all pass, for -type=service.',
      shell: 'Let a shell run the program. Default true.',
    }),
  ],
  programAt: 0,
  async run(context) {
    const { client, flags, positionals } = context;
    const subject = subjectOf(flags);
    if (positionals.length === 0) return await printOnce(context, subject);
    // Send one request before the watch begins, so that a wrong address or token is reported at
    // once. Later failures are tried again, because an agent may be unreachable for a while.
    await attempt(WORDS, client.request('GET /v1/agent/self'));
    // SIGHUP ends a watch, as in Consul.
    return await asDaemon(context.host, () => runOnChanges(context, subject), []);
  },
};

function subjectOf(flags: FlagValues): CheckedSubject {
  const texts = {
    type: flags.text('type'),
    filter: flags.text('filter'),
    key: flags.text('key'),
    name: flags.text('name'),
    prefix: flags.text('prefix'),
    service: flags.text('service'),
    serviceId: flags.text('service-id'),
    state: flags.text('state'),
  };
  const subject: WatchSubject = {
    ...Object.fromEntries(Object.entries(texts).filter(([, text]) => text !== undefined)),
    tags: flags.list('tag'),
    isPassingOnly: flags.isOn('passingonly'),
  };
  const problem = watchProblem(subject);
  if (problem !== undefined) throw new AgentError('INVALID_USAGE', problem);
  return subject as CheckedSubject;
}

async function printOnce(
  { client, say }: CommandContext,
  subject: CheckedSubject,
): Promise<number> {
  const { body } = await attempt(WORDS, readWatch(client, subject));
  say(indented(new WatchResult(subject.type).change(body) ?? body));
  return 0;
}

/**
 * Indents JSON. Large numbers in `Flags` fields keep all their digits, which parsing them as
 * JavaScript numbers would lose.
 */
function indented(text: string): string {
  const exact = text.replace(/"Flags":\s*(\d{16,})/g, '"Flags":"#$1#"');
  return JSON.stringify(JSON.parse(exact), null, 4).replace(/"#(\d{16,})#"/g, '$1');
}

/**
 * Runs the program with the current data, and again after each change. Stops after the first run
 * that fails, and then returns the exit code 1.
 */
async function runOnChanges(context: CommandContext, subject: CheckedSubject): Promise<number> {
  const { client, host, flags, positionals, complain } = context;
  const isShellUsed = flags.text('shell') !== 'false';
  const command = isShellUsed ? inShell(positionals.join(' ')) : positionals;
  host.progress?.end();
  const failed = new AbortController();
  await runWatch(
    subject,
    {
      client,
      clock: host,
      rng: host.rng,
      onFailure: (error) =>
        complain(`Watch errored: ${error instanceof Error ? error.message : String(error)}`),
      handle: async (change: WatchChange) => {
        const env: Record<string, string> =
          change.index === undefined ? {} : { CONSUL_INDEX: change.index };
        const program = host.runProgram({ command, env, input: `${change.text}\n` });
        const exitCode = await program.ended.catch((error: Error) => error.message);
        if (exitCode === 0) return;
        complain(`Error executing handler: ${reasonOf(exitCode)}`);
        failed.abort();
      },
    },
    failed.signal,
  );
  return 1;
}

function reasonOf(exitCode: number | string): string {
  return typeof exitCode === 'number' ? `exit status ${exitCode}` : exitCode;
}

import { booleanFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { attempt, refuseMore } from '../attempt.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand } from '../command.js';

/** `monitor`. Source: Consul's command of that name. */
export const monitor: CliCommand = {
  usage: '[options]',
  help: 'Prints the last lines of an agent log, and then each new line until the command is stopped.',
  flags: [
    ...clientFlags,
    ...valueFlags({
      'log-level':
        'The lowest level to show: trace, debug, info, warn or error. It may be lower than the log level of the agent. Default: info.',
    }),
    ...booleanFlags({ 'log-json': 'Show lines as JSON.' }),
  ],
  async run({ client, flags, positionals, host, complain }) {
    refuseMore(positionals, 0);
    const ended = new AbortController();
    const stopListening = host.onSignal(() => ended.abort());
    try {
      const call = client.request('GET /v1/agent/monitor', {
        query: {
          loglevel: flags.text('log-level'),
          logjson: flags.isOn('log-json'),
        },
        onData: host.stdout,
        signal: ended.signal,
      });
      await attempt('Error starting monitor', call);
    } catch (error) {
      if (!ended.signal.aborted) throw error;
    } finally {
      stopListening();
    }
    if (ended.signal.aborted) return 0;
    complain('The agent ended the monitor; it has stopped, or the connection was lost.');
    return 1;
  },
};

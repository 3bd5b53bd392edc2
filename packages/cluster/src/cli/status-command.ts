import { booleanFlags, type Command, valueFlags } from '@konsul/runtime/command-line/internal';
import { Client } from './client.js';
import { CommandError, type Context, EXIT_FAILED, jsonText } from './context.js';
import { findMembers } from './find-members.js';
import { listMembers } from './list-members.js';
import { CONNECTION_FLAGS, CREDENTIALS_HELP, readSettings } from './settings.js';
import { reportOf } from './status-report.js';
import { statusText } from './status-text.js';

export const statusCommand: Command<Context> = {
  usage: '[options]',
  help:
    'Shows the members, the voters, their progress and all problems. The exit code is 0 without ' +
    `problems, 1 with problems or an unknown status, and 2 if no member can be asked. ${CREDENTIALS_HELP}`,
  flags: [
    ...CONNECTION_FLAGS,
    ...booleanFlags({ json: 'Print JSON.' }),
    ...valueFlags({
      members: 'The number of members that must run. Without it, each failed member is a problem.',
    }),
  ],
  errorCode: EXIT_FAILED,
  async run(context) {
    const { flags, positionals, say } = context;
    if (positionals.length > 0)
      throw new CommandError("it takes no arguments; give the cluster's name with -name");
    const wantedCount = wantedCountOf(flags.text('members'));
    const client = new Client(context, await readSettings(context));
    try {
      const members = await listMembers(client, await findMembers(client));
      const report = reportOf({ clusterName: client.settings.clusterName, members, wantedCount });
      say(flags.isOn('json') ? jsonText(report) : statusText(report));
      return report.isHealthy ? 0 : 1;
    } finally {
      await client.close();
    }
  },
};

function wantedCountOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^\s*[1-9]\d*\s*$/.test(text)) return Number(text);
  throw new CommandError(`-members must be a whole number above 0; it is "${text}"`);
}

import { formatTable, valueFlags } from '@konsul/runtime/command-line/internal';
import { attempt, refuseMore } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';

/** `global usage`. */
export const globalUsage: CliCommand = {
  usage: '[options]',
  help: 'Shows the size of global data and of its history, with the limits that the primary datacenter applies, and whether it executes global writes.',
  flags: [...clientFlags, ...valueFlags({ format: 'pretty, or json for tools.' })],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const usage = await attempt('Error reading the usage', client.call('GET /v1/global/usage'));
    if (flags.text('format') === 'json') {
      say(JSON.stringify(usage, undefined, 2));
      return 0;
    }
    const history = usage.History;
    const historyName = history.Recording ? 'History bytes' : 'History bytes (off)';
    say(
      formatTable([
        [`Primary ${usage.Primary}`, 'Used', 'Limit'],
        ['Bytes', ...amountOf(usage.Bytes, usage.MaxBytes)],
        ['Items', ...amountOf(usage.Items, usage.MaxItems)],
        [historyName, ...amountOf(history.Bytes, history.MaxBytes)],
        ['Writes a second for each token', '-', String(usage.WritesPerSecond || 'none')],
      ]),
    );
    say(
      usage.PrimaryExecutes
        ? 'Global writes are executed by the primary.'
        : "Global writes are planned in the caller's datacenter.",
    );
    return 0;
  },
};

function amountOf(used: number, limit: number): readonly [used: string, limit: string] {
  if (limit === 0) return [String(used), 'none'];
  return [`${used} (${Math.floor((100 * used) / limit)} %)`, String(limit)];
}

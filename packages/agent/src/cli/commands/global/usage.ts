import { formatTable, valueFlags } from '@konsul/runtime/command-line';
import { refuseMore, view } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import type { JsonView } from '../../json-view.js';

/** `global usage`. */
export const globalUsage: CliCommand = {
  usage: '[options]',
  help: 'Shows the size of global data and of its history, with the limits that the primary datacenter applies, and whether it executes global writes.',
  flags: [...clientFlags, ...valueFlags({ format: 'pretty, or json for tools.' })],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const usage = await view('Error reading the usage', client, { path: 'global/usage' });
    if (flags.text('format') === 'json') {
      say(JSON.stringify(usage.raw(), undefined, 2));
      return 0;
    }
    const history = usage.field('History');
    const historyName = history.field('Recording').isTrue()
      ? 'History bytes'
      : 'History bytes (off)';
    say(
      formatTable([
        [`Primary ${usage.field('Primary').text()}`, 'Used', 'Limit'],
        ['Bytes', ...amountOf(usage, 'Bytes')],
        ['Items', ...amountOf(usage, 'Items')],
        [historyName, ...amountOf(history, 'Bytes')],
        [
          'Writes a second for each token',
          '-',
          String(usage.field('WritesPerSecond').number() || 'none'),
        ],
      ]),
    );
    // An agent of an older release says nothing about the write path.
    const reason = usage.field('FallbackReason').text();
    if (usage.field('PrimaryExecutes').isTrue()) say('Global writes are executed by the primary.');
    else if (reason !== '') say(`Global writes are planned in the caller's datacenter: ${reason}.`);
    return 0;
  },
};

function amountOf(usage: JsonView, name: string): readonly [used: string, limit: string] {
  const [used = 0, limit = 0] = [name, `Max${name}`].map((field) => usage.field(field).number());
  if (limit === 0) return [String(used), 'none'];
  return [`${used} (${Math.floor((100 * used) / limit)} %)`, String(limit)];
}

import { attempt, requireWords } from '../attempt.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand } from '../command.js';

/** The command `event`. Source: Serf's command of the same name. */
export const event: CliCommand = {
  usage: '[options] NAME [PAYLOAD]',
  help: 'Sends an event to all members of the cluster.',
  flags: [
    ...clientFlags,
    {
      name: 'coalesce',
      kind: 'boolean',
      help: 'Members may deliver only the latest event of this name; default true.',
    },
  ],
  async run({ flags, positionals, withAgent, say }) {
    const complaint = 'Give a name, and at most one payload; flags go before both.';
    requireWords(positionals, { min: 1, max: 2, complaint });
    const [name = '', payload = ''] = positionals;
    const canCoalesce = flags.text('coalesce') !== 'false';
    const request = { type: 'event', name, payload: Buffer.from(payload), canCoalesce } as const;
    await withAgent((client) => attempt('Error sending event', client.request(request)));
    say(`Event '${name}' dispatched! Coalescing enabled: ${canCoalesce}`);
    return 0;
  },
};

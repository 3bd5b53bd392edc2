import { attempt, refuseMore } from '../attempt.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand } from '../command.js';
import { formatFlag, sayJson, wantsJson } from '../json-output.js';
import { sortedEntries } from '../sorted-entries.js';

/** `info`. Source: Consul's command of that name. */
export const info: CliCommand = {
  usage: '[options]',
  help: 'Shows diagnostic facts about an agent.',
  flags: [...clientFlags, ...formatFlag],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const self = await attempt('Error querying agent', client.call('GET /v1/agent/self'));
    if (isJson) return sayJson(say, self.Stats);
    for (const [section, values] of sortedEntries(self.Stats)) {
      say(`${section}:`);
      for (const [key, value] of sortedEntries(values)) say(`\t${key} = ${value}`);
    }
    return 0;
  },
};

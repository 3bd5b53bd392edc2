import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { formatFlag, sayJson, wantsJson } from '../../json-output.js';

/** `catalog datacenters`. Source: Consul's command of that name. */
export const catalogDatacenters: CliCommand = {
  usage: '[options]',
  help: 'Lists all known datacenters, the nearest first.',
  flags: [...serverFlags, ...formatFlag],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const call = client.call('GET /v1/catalog/datacenters');
    const datacenters = await attempt('Error listing datacenters', call);
    if (isJson) return sayJson(say, datacenters);
    for (const datacenter of datacenters) say(datacenter);
    return 0;
  },
};

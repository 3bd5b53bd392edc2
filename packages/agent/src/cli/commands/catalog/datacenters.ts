import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';

/** `catalog datacenters`. Source: Consul's command of that name. */
export const catalogDatacenters: CliCommand = {
  usage: '[options]',
  help: 'Lists all known datacenters, the nearest first.',
  flags: serverFlags,
  async run({ client, positionals, say }) {
    refuseMore(positionals, 0);
    const call = client.call('GET /v1/catalog/datacenters');
    for (const datacenter of await attempt('Error listing datacenters', call)) say(datacenter);
    return 0;
  },
};

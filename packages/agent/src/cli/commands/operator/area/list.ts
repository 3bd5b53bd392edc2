import { formatTable } from '@konsul/runtime/command-line';
import { attempt, refuseMore } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand } from '../../../command.js';
import { formatFlag, sayJson, wantsJson } from '../../../json-output.js';

/** `operator area list`. Source: Consul's command of that name. */
export const areaList: CliCommand = {
  usage: '[options]',
  help: 'Lists the network areas of a datacenter.',
  flags: [...serverFlags, ...formatFlag],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const areas = await attempt('Error listing areas', client.call('GET /v1/operator/area'));
    if (isJson) return sayJson(say, areas);
    // Show the column `RelayTo` only if an area has relays, so that the table is otherwise the same
    // as Consul's.
    const hasRelays = areas.some((area) => (area.RelayTo ?? []).length > 0);
    const rows = areas.map((area) => [
      area.ID,
      area.PeerDatacenter,
      textsOf(area.RetryJoin),
      ...(hasRelays ? [textsOf(area.RelayTo)] : []),
    ]);
    const head = ['Area', 'PeerDC', 'RetryJoin', ...(hasRelays ? ['RelayTo'] : [])];
    say(formatTable([head, ...rows]));
    return 0;
  },
};

function textsOf(list: readonly string[] | null | undefined): string {
  return list?.join(',') || '(none)';
}

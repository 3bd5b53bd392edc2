import { formatTable } from '@konsul/runtime/command-line';
import { refuseMore, view } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand } from '../../../command.js';
import type { JsonView } from '../../../json-view.js';

/** `operator area list`. Source: Consul's command of that name. */
export const areaList: CliCommand = {
  usage: '[options]',
  help: 'Lists the network areas of a datacenter.',
  flags: serverFlags,
  async run({ client, positionals, say }) {
    refuseMore(positionals, 0);
    const areas = (await view('Error listing areas', client, { path: 'operator/area' })).items();
    // Show the column `RelayTo` only if an area has relays, so that the table is otherwise the same
    // as Consul's.
    const hasRelays = areas.some((area) => area.field('RelayTo').items().length > 0);
    const rows = areas.map((area) => [
      area.field('ID').text(),
      area.field('PeerDatacenter').text(),
      textsOf(area.field('RetryJoin')),
      ...(hasRelays ? [textsOf(area.field('RelayTo'))] : []),
    ]);
    const head = ['Area', 'PeerDC', 'RetryJoin', ...(hasRelays ? ['RelayTo'] : [])];
    say(formatTable([head, ...rows]));
    return 0;
  },
};

function textsOf(list: JsonView): string {
  const texts = list.items().map((item) => item.text());
  return texts.join(',') || '(none)';
}

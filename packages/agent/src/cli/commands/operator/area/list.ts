import type * as api from '@konsul/client/api';
import { formatTable } from '@konsul/runtime/command-line/internal';
import { attempt, refuseMore } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand } from '../../../command.js';
import { formatFlag, sayJson, wantsJson } from '../../../json-output.js';

interface Column {
  readonly title: string;
  readonly isUsed: (area: api.Area) => boolean;
  readonly textOf: (area: api.Area) => string;
}

const OWN_COLUMNS: readonly Column[] = [
  {
    title: 'RelayTo',
    isUsed: (area) => (area.RelayTo ?? []).length > 0,
    textOf: (area) => textsOf(area.RelayTo),
  },
  ...(['Tenant', 'TokenInOverviews'] as const).map((title) => ({
    title,
    isUsed: (area: api.Area) => area[title] === true,
    textOf: (area: api.Area) => String(area[title] === true),
  })),
];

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
    // A column that Consul lacks is shown only if an area uses it, so that the table is otherwise the
    // same as Consul's.
    const columns = OWN_COLUMNS.filter(({ isUsed }) => areas.some(isUsed));
    const rows = areas.map((area) => [
      area.ID,
      area.PeerDatacenter,
      textsOf(area.RetryJoin),
      ...columns.map(({ textOf }) => textOf(area)),
    ]);
    const head = ['Area', 'PeerDC', 'RetryJoin', ...columns.map(({ title }) => title)];
    say(formatTable([head, ...rows]));
    return 0;
  },
};

function textsOf(list: readonly string[] | null | undefined): string {
  return list?.join(',') || '(none)';
}

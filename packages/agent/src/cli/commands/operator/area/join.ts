import { formatTable } from '@konsul/runtime/command-line/internal';
import { attempt } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand } from '../../../command.js';
import { addressesToJoin } from '../../../join-arguments.js';
import { areaFlags, areaId } from './area-id.js';

/** `operator area join`. Source: Consul's command of that name. */
export const areaJoin: CliCommand = {
  usage: '[options] ADDRESS...',
  help: 'Connects a network area by joining servers of its other datacenter at the given addresses. The command succeeds if at least one address can be joined. An address may be a cloud query, as for `konsul join`.',
  flags: [...serverFlags, ...areaFlags],
  async run(context) {
    const { client, say } = context;
    const addresses = await addressesToJoin(context);
    const params = { id: await areaId(context) };
    const call = client.call('PUT /v1/operator/area/:id/join', { params, body: addresses });
    const results = await attempt('Error joining area', call);
    const rows = results.map((result) => [
      result.Address,
      String(result.Joined),
      result.Error || '(none)',
    ]);
    say(formatTable([['Address', 'Joined', 'Error'], ...rows]));
    return results.some((result) => result.Joined) ? 0 : 1;
  },
};

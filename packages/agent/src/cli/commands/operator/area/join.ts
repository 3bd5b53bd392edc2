import { formatTable } from '@konsul/runtime/command-line';
import { view } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand } from '../../../command.js';
import { addressesToJoin } from '../../../join-arguments.js';
import { areaFlags, areaId, areaPath } from './area-id.js';

/** `operator area join`. Source: Consul's command of that name. */
export const areaJoin: CliCommand = {
  usage: '[options] ADDRESS...',
  help: 'Connects a network area by joining servers of its other datacenter at the given addresses. The command succeeds if at least one address can be joined. An address may be a cloud query, as for `konsul join`.',
  flags: [...serverFlags, ...areaFlags],
  async run(context) {
    const { client, say } = context;
    const addresses = await addressesToJoin(context);
    const answer = await view('Error joining area', client, {
      method: 'PUT',
      path: areaPath(await areaId(context), '/join'),
      body: JSON.stringify(addresses),
    });
    const results = answer.items();
    const rows = results.map((result) => [
      result.field('Address').text(),
      result.field('Joined').text(),
      result.field('Error').text() || '(none)',
    ]);
    say(formatTable([['Address', 'Joined', 'Error'], ...rows]));
    return results.some((result) => result.field('Joined').isTrue()) ? 0 : 1;
  },
};

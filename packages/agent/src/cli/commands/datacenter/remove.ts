import type { CliCommand } from '../../command.js';
import { isConfirmed } from '../../confirm.js';
import {
  askPrimary,
  change,
  changeFlags,
  checkChange,
  namedDatacenter,
  requireMember,
  standingOf,
  tell,
} from './standing.js';

/** `datacenter remove`. */
export const datacenterRemove: CliCommand = {
  usage: '[options] DATACENTER',
  help: 'Takes a secondary datacenter out of the federation. The primary datacenter must be reachable; the removed one need not be.',
  flags: changeFlags,
  async run(context) {
    const { client, positionals } = context;
    const name = namedDatacenter(positionals, 'who is to go');
    const { dc, standing } = await askPrimary(client, await standingOf(client));
    requireMember(standing, name);
    const query = { dc, name, epoch: standing.Epoch };
    await checkChange(client, 'remove', query);
    const plan = [
      `${name} leaves the federation for good; nobody waits for its answers any more.`,
      `It keeps its global keys as ordinary ones once it hears of this.`,
    ];
    if (!(await isConfirmed(context, plan))) return 2;
    tell(context, await change(client, 'remove', query));
    return 0;
  },
};

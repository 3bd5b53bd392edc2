import type { CliCommand } from '../../command.js';
import { isConfirmed } from '../../confirm.js';
import {
  askPrimary,
  change,
  changeFlags,
  checkChange,
  namedDatacenter,
  planOfHome,
  reportWithHome,
  requireMember,
  statusOf,
} from './federation-status.js';

/** `datacenter remove`. */
export const datacenterRemove: CliCommand = {
  usage: '[options] DATACENTER',
  help: 'Takes a secondary datacenter out of the federation. The primary datacenter must be reachable; the removed one need not be. If it is the home, the primary becomes the home.',
  flags: changeFlags,
  async run(context) {
    const { client, positionals } = context;
    const name = namedDatacenter(positionals, 'who is to go');
    const { dc, status } = await askPrimary(client, await statusOf(client));
    requireMember(status, name);
    const query = { dc, name, epoch: status.Epoch };
    await checkChange(client, 'remove', query);
    const plan = [
      `${name} leaves the federation for good; nobody waits for its answers any more.`,
      `It keeps its global keys as ordinary ones once it hears of this.`,
      ...(status.Home === name ? planOfHome(status, status.Primary) : []),
    ];
    if (!(await isConfirmed(context, plan))) return 2;
    reportWithHome(context, status, await change(client, 'remove', query));
    return 0;
  },
};

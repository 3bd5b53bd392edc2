import { attempt, refuseMore } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand } from '../../../command.js';
import { areaFlags, areaId } from './area-id.js';

/** `operator area delete`. Source: Consul's command of that name. */
export const areaDelete: CliCommand = {
  usage: '[options]',
  help: 'Deletes a network area in this datacenter only. The other datacenter keeps its side of the area, and sees the servers of this datacenter leave.',
  flags: [...serverFlags, ...areaFlags],
  async run(context) {
    refuseMore(context.positionals, 0);
    const id = await areaId(context);
    const call = context.client.request('DELETE /v1/operator/area/:id', { params: { id } });
    await attempt('Error deleting area', call);
    context.say(`Deleted area "${id}"!`);
    return 0;
  },
};

import { booleanFlags, listFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../../errors.js';
import { attempt, refuseMore } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand, CommandContext } from '../../../command.js';
import { namesOf } from './names-of.js';
import { trustFlags, trustOf, warnOfUnboundTenant } from './trust.js';

/** `operator area create`. Source: Consul's command of that name. */
export const areaCreate: CliCommand = {
  usage: '[options]',
  help: 'Creates a network area with another datacenter. Run the command in both datacenters.',
  flags: [
    ...serverFlags,
    ...valueFlags({ 'peer-datacenter': 'The other datacenter.' }),
    ...listFlags({
      'retry-join': 'Address of a server of the other datacenter, retried until the join works.',
      'relay-to':
        'Datacenter that the other one may reach through this one; * for all. Default: none.',
    }),
    ...booleanFlags({ 'use-tls': 'Use TLS in this area. Default: on if the servers have TLS.' }),
    ...trustFlags,
  ],
  async run(context) {
    const { client, flags, positionals, say } = context;
    refuseMore(positionals, 0);
    const peer = flags.text('peer-datacenter') ?? '';
    if (peer === '') throw new AgentError('INVALID_USAGE', 'Must specify -peer-datacenter');
    const trust = trustOf(context);
    const call = client.call('POST /v1/operator/area', {
      body: {
        PeerDatacenter: peer,
        RetryJoin: flags.list('retry-join'),
        RelayTo: namesOf(flags.list('relay-to')),
        UseTLS: flags.text('use-tls') === undefined ? undefined : flags.isOn('use-tls'),
        ...trust,
      },
    });
    const answer = await attempt('Error creating area', call).catch(async (error: unknown) => {
      if (trust.Tenant === true) await adviseUpdate(context, peer);
      throw error;
    });
    const role = trust.Tenant === true ? 'tenant' : 'peer datacenter';
    say(`Created area "${answer.ID}" with ${role} "${peer}"!`);
    if (trust.Tenant === true) await warnOfUnboundTenant(context, peer);
    return 0;
  },
};

/** Says so if the area exists already, and is not that of a tenant. */
async function adviseUpdate({ client, host }: CommandContext, peer: string): Promise<void> {
  const areas = await client.call('GET /v1/operator/area').catch(() => []);
  const area = areas.find((one) => one.PeerDatacenter === peer.toLowerCase());
  if (area === undefined || area.Tenant === true) return;
  const name = area.PeerDatacenter;
  host.stderr(
    `"${name}" has an area, and is not a tenant. To make it one: konsul operator area update -peer-datacenter=${name} -tenant\n`,
  );
}

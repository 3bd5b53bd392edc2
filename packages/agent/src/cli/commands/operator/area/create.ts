import { booleanFlags, listFlags, valueFlags } from '@konsul/runtime/command-line';
import { AgentError } from '../../../../errors.js';
import { attempt, refuseMore } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand } from '../../../command.js';
import { namesOf } from './names-of.js';
import { trustFlags, trustOf } from './trust.js';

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
    const answer = await attempt('Error creating area', call);
    const role = trust.Tenant === true ? 'tenant' : 'peer datacenter';
    say(`Created area "${answer.ID}" with ${role} "${peer}"!`);
    return 0;
  },
};

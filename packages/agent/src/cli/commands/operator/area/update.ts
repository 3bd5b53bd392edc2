import { booleanFlags, listFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../../errors.js';
import { attempt, refuseMore } from '../../../attempt.js';
import { serverFlags } from '../../../client-flags.js';
import type { CliCommand, CommandContext } from '../../../command.js';
import { areaFlags, areaId } from './area-id.js';
import { namesOf } from './names-of.js';
import { trustFlags, trustOf, warnOfUnboundTenant } from './trust.js';

/** `operator area update`. Source: Consul's command of that name. */
export const areaUpdate: CliCommand = {
  usage: '[options]',
  help: 'Changes a network area: whether it uses TLS, the addresses to join, the datacenters to which this datacenter relays calls from the other one, or how far it trusts the other one. Settings without a flag stay as they are.',
  flags: [
    ...serverFlags,
    ...areaFlags,
    ...booleanFlags({
      'use-tls': 'Require TLS in this area. Either datacenter can change it first.',
      force: 'Turn TLS on even if a server of the area cannot use it.',
    }),
    ...listFlags({
      'retry-join': 'Address of a server of the other datacenter; replaces the existing addresses.',
      'relay-to':
        'Datacenter that the other one may reach through this one; * for all, empty for none. Replaces the existing list.',
    }),
    ...trustFlags,
  ],
  async run(context) {
    refuseMore(context.positionals, 0);
    const { client, flags, say } = context;
    const useTls = flags.text('use-tls') === undefined ? undefined : flags.isOn('use-tls');
    const addresses = flags.list('retry-join');
    const relayTo = namesOf(flags.list('relay-to'));
    const trust = trustOf(context);
    const hasTrust = trust.Tenant !== undefined || trust.TokenInOverviews !== undefined;
    if (!hasTrust && useTls === undefined && addresses.length === 0 && relayTo === undefined) {
      const text =
        'Must specify -use-tls=true or -use-tls=false, -retry-join, -relay-to, -tenant or -token-in-overviews';
      throw new AgentError('INVALID_USAGE', text);
    }
    const id = await areaId(context);
    const call = client.call('PUT /v1/operator/area/:id', {
      params: { id },
      query: { force: flags.isOn('force') },
      body: {
        UseTLS: useTls,
        RetryJoin: addresses.length === 0 ? undefined : addresses,
        RelayTo: relayTo,
        ...trust,
      },
    });
    const answer = await attempt('Error updating area', call);
    say(`Updated area "${id}"`);
    for (const line of answer?.Unchecked ?? []) say(`Not checked for TLS: ${line}`);
    if (trust.Tenant === true) await warnOfNewTenant(context, id);
    return 0;
  },
};

async function warnOfNewTenant(context: CommandContext, id: string): Promise<void> {
  const { client, host } = context;
  host.stderr(
    'While the other datacenter was not a tenant, it got the token of each request that named it, and each change of the gossip keys. Replace those tokens and keys.\n',
  );
  const [area] = await client.call('GET /v1/operator/area/:id', { params: { id } }).catch(() => []);
  if (area !== undefined) await warnOfUnboundTenant(context, area.PeerDatacenter);
}

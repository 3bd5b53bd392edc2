import { booleanFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../errors.js';
import { attempt, refuseMore } from '../attempt.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand, CommandContext } from '../command.js';
import { formatFlag, sayJson, wantsJson } from '../json-output.js';
import { serviceIds } from '../name-lists.js';
import { oneLine } from '../printable.js';
import { sortedEntries } from '../sorted-entries.js';

/** Ids of the checks that put a node or service into maintenance. */
const NODE_CHECK = '_node_maintenance';
const SERVICE_CHECK = '_service_maintenance:';

/** `maint`. Source: Consul's command of that name. */
export const maint: CliCommand = {
  usage: '[options]',
  help: 'Turns maintenance mode of a node or of one of its services on or off. The mode adds a critical check, so that DNS and queries for healthy instances leave the node or service out. The mode survives a restart of the agent. Without -enable and -disable, the command lists what is in maintenance on this agent.',
  flags: [
    ...clientFlags,
    ...formatFlag,
    ...booleanFlags({ enable: 'Begin maintenance.', disable: 'End maintenance.' }),
    ...valueFlags({
      reason: 'Human-readable reason; becomes the notes of the check.',
      service: 'Id of a service instead of the whole node.',
      address:
        'With -service, the address of an instance without a local agent. A local agent ignores it.',
    }),
  ],
  async run(context) {
    const { client, flags, positionals, suggestions, say } = context;
    refuseMore(positionals, 0);
    const [isEnabled, isDisabled] = [flags.isOn('enable'), flags.isOn('disable')];
    const [reason, service] = [flags.text('reason'), flags.text('service')];
    if (isEnabled && isDisabled) throw misuse('Only one of -enable or -disable may be provided');
    if (!isEnabled && reason !== undefined) {
      throw misuse('Reason may only be provided with -enable');
    }
    const address = flags.text('address');
    if (address !== undefined && service === undefined) throw misuse('-address needs -service');
    if (!isEnabled && !isDisabled) {
      if (service !== undefined) throw misuse('Service requires either -enable or -disable');
      return await list(context);
    }
    if (wantsJson(flags))
      throw misuse('-format=json is for the list, without -enable and -disable');
    suggestions.ifFailed(serviceIds, service);
    const subject = service === undefined ? 'node' : 'service';
    const query = { enable: isEnabled ? 'true' : 'false', reason } as const;
    const words = `Error ${isEnabled ? 'enabling' : 'disabling'} ${subject} maintenance`;
    await attempt(
      words,
      service === undefined
        ? client.call('PUT /v1/agent/maintenance', { query })
        : client.call('PUT /v1/agent/service/maintenance/*id', {
            params: { id: service },
            query: { address, ...query },
          }),
    );
    const outcome = isEnabled ? 'enabled' : 'disabled';
    say(
      service === undefined
        ? `Node maintenance is now ${outcome}`
        : `Service maintenance is now ${outcome} for ${JSON.stringify(service)}`,
    );
    return 0;
  },
};

async function list({ client, flags, say }: CommandContext): Promise<number> {
  const isJson = wantsJson(flags);
  const checks = await attempt('Error getting checks', client.call('GET /v1/agent/checks'));
  const found = sortedEntries(checks).filter(
    ([id]) => id === NODE_CHECK || id.startsWith(SERVICE_CHECK),
  );
  if (isJson)
    return sayJson(
      say,
      found.map(([, check]) => check),
    );
  for (const [id, check] of found) {
    const isNode = id === NODE_CHECK;
    say(
      isNode ? `Node:\n  Name:   ${check.Node}` : `Service:\n  ID:     ${oneLine(check.ServiceID)}`,
    );
    say(`  Reason: ${oneLine(check.Notes)}\n`);
  }
  return 0;
}

function misuse(detail: string): AgentError {
  return new AgentError('INVALID_USAGE', detail);
}

import type * as api from '@konsul/client/api';
import type { Place } from '@konsul/mesh/core/internal';
import { Gateway, ownDatacenterOf } from '@konsul/mesh/internal';
import { valueFlags } from '@konsul/runtime/command-line/internal';
import { formatEndpoint } from '@konsul/runtime/internal';
import { GATEWAY_PORT, parseGateways } from '../../config/gateway-addresses.js';
import { AgentError } from '../../errors.js';
import { MESH_GATEWAY } from '../../features/data/gateways/registered-gateways.js';
import { asDaemon } from '../as-daemon.js';
import { attempt, refuseMore } from '../attempt.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand, CommandContext } from '../command.js';
import { meshFlags, meshWorldOf, placeOf, runUntilSignal } from './connect/mesh-program.js';
import { withPortAdvice } from './connect/port-advice.js';

/**
 * `gateway`: runs a mesh gateway. Consul starts Envoy for this task (`connect envoy
 * -gateway=mesh`).
 */
export const gateway: CliCommand = {
  usage: '[options]',
  help: 'Runs a gateway: the single port through which outside traffic reaches the services of a datacenter, and its servers that have wan_gateway set. The gateway routes TLS connections by their server name (SNI) and has no key to decrypt them. The environment variable WAN_ADDRESS acts like -wan-address. If DATACENTER is set, it must name the datacenter of the agent; if TLS_ENABLED is set, it must be true.',
  flags: [
    ...clientFlags,
    ...meshFlags,
    ...valueFlags({
      address: 'Where it listens. Default: port 8443 on all addresses.',
      'wan-address':
        'HOST:PORT at which other datacenters reach it. Default: WAN_ADDRESS, or the address of the agent.',
    }),
  ],
  run: (context) => asDaemon(context.host, () => runGateway(context)),
};

async function runGateway(context: CommandContext): Promise<number> {
  const { client, flags, host, positionals, say } = context;
  refuseMore(positionals, 0);
  checkTlsVariable(host.env['TLS_ENABLED']?.trim() ?? '');
  const listen = placeOf('address', withPort(flags.text('address') ?? ''), '::');
  const wan = wanAddressOf(context);
  const world = meshWorldOf(context);
  await client.checkToken();
  const datacenter = await ownDatacenterOf(world);
  const expected = host.env['DATACENTER']?.trim() || datacenter;
  if (expected.toLowerCase() !== datacenter.toLowerCase()) {
    const text = `DATACENTER is ${expected}, but the agent belongs to ${datacenter}`;
    throw new AgentError('INVALID_USAGE', text);
  }
  const running = new Gateway({ world, listen, datacenter });
  const port = await withPortAdvice(running.start(), () => '-address');
  const registration = registrationOf({ ...listen, port }, wan);
  const call = client.request('PUT /v1/agent/service/register', { body: registration });
  await attempt('Failed registering the gateway', call).catch((error: unknown) => {
    running.stop();
    throw error;
  });
  const place = wan === undefined ? "the agent's address" : formatEndpoint(wan);
  say(`Gateway of ${datacenter} on port ${port}; other datacenters reach it at ${place}`);
  let drained: Promise<void> | undefined;
  const drain = (): Promise<void> => {
    drained ??= running.drain();
    return drained;
  };
  return await runUntilSignal(context, world, { drain, stop: () => running.stop() }, async () => {
    // Close the port before deregistering: the deregistration makes servers reconnect, and they
    // must not connect to this gateway again.
    void drain();
    const params = { id: registration.ID };
    await client.request('PUT /v1/agent/service/deregister/*id', { params }).catch(() => undefined);
  });
}

function checkTlsVariable(value: string): void {
  if (/^(|1|t|true|y|yes|on)$/i.test(value)) return;
  const text = `TLS_ENABLED must be true, got "${value}": the gateway finds its targets by the names in TLS`;
  throw new AgentError('INVALID_USAGE', text);
}

/** Appends the default gateway port to an address that has no port, or is empty. */
function withPort(address: string): string {
  return /:\d+$|^\d+$/.test(address) ? address : `${address}:${GATEWAY_PORT}`;
}

function wanAddressOf({ flags, host }: CommandContext): Place | undefined {
  const flagged = flags.text('wan-address');
  const text = flagged ?? host.env['WAN_ADDRESS'] ?? '';
  const addresses = parseGateways(text);
  if (addresses.length <= 1 && !addresses.includes(undefined)) return addresses[0];
  const source = flagged === undefined ? 'WAN_ADDRESS' : '-wan-address';
  const wanted = 'must be one address that other datacenters reach, such as 203.0.113.7:8443';
  throw new AgentError('INVALID_USAGE', `${source} ${wanted}, got "${text}"`);
}

/**
 * The service registration of the gateway. The ID depends on the address, so several gateways can
 * register with one agent.
 */
function registrationOf(
  listen: Place,
  wan: Place | undefined,
): api.AgentServiceRegistration & { readonly ID: string } {
  const { host, port } = listen;
  const isAnywhere = host === '::' || host === '0.0.0.0';
  const checked = formatEndpoint({ host: isAnywhere ? '127.0.0.1' : host, port });
  return {
    ID: [MESH_GATEWAY, ...(isAnywhere ? [] : [host]), port].join('-'),
    Name: MESH_GATEWAY,
    Kind: MESH_GATEWAY,
    Port: port,
    ...(wan &&
      ({
        TaggedAddresses: { wan: { Address: wan.host, Port: wan.port } },
      } satisfies Partial<api.AgentServiceRegistration>)),
    ...(isAnywhere ? {} : ({ Address: host } satisfies Partial<api.AgentServiceRegistration>)),
    Check: { Name: 'Gateway listening', TCP: checked, Interval: '10s', Status: 'passing' },
  };
}

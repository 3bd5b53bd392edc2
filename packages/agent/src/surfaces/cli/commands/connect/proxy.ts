import { FollowedValue } from '@konsul/discovery';
import { ownDatacenterOf, SidecarProxy } from '@konsul/mesh';
import {
  type ProxyPlan,
  planOfRegistration,
  type RegisteredProxy,
  type Upstream,
} from '@konsul/mesh/core';
import { booleanFlags, listFlags, valueFlags } from '@konsul/runtime/command-line';
import { AgentError } from '../../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { meshFlags, meshWorldOf, placeOf, runUntilSignal } from './mesh-program.js';

/** `connect proxy`. Source: Consul's command of that name. */
export const connectProxy: CliCommand = {
  usage: '[options]',
  help: 'Connects a service with others by mutual TLS. Callers are let in as intentions say; each service that is called has a port on this machine. Give either -sidecar-for or -proxy-id, and the rest comes from the registration, or -service with the other flags.',
  flags: [
    ...clientFlags,
    ...meshFlags,
    ...valueFlags({
      listen: 'Address at which other proxies reach the service, for example :21000.',
      'proxy-id': 'ID of the registered proxy to run.',
      'register-id': 'ID for -register. Default: the service with -proxy behind it.',
      service: 'Name of the service that the proxy belongs to.',
      'service-addr': 'Address of the service itself, for example 127.0.0.1:8080.',
      'sidecar-for': 'ID of a registered service; its registered proxy is run.',
    }),
    ...listFlags({
      upstream:
        'A service to call and its port here, such as db:9191 or db:127.0.0.1:9191. With datacenters in the order in which they are tried: db@dc1,dc2:9191. Repeatable.',
    }),
    ...booleanFlags({ register: 'Register the proxy of -service while it runs.' }),
  ],
  async run(context) {
    refuseMore(context.positionals, 0);
    const { flags, say } = context;
    const world = meshWorldOf(context);
    const proxyId = await registeredId(context);
    const datacenter = await ownDatacenterOf(world);
    if (proxyId !== undefined) return await runRegistered(context, { world, proxyId, datacenter });
    const plan = planOfFlags(context);
    const proxy = new SidecarProxy(world, plan.service, datacenter);
    await proxy.start(plan);
    say(describe(plan));
    const id = flags.text('register-id') ?? `${plan.service}-proxy`;
    const registered = flags.isOn('register') ? register(context, id, plan) : undefined;
    const leave = await registered?.catch((error: unknown) => {
      proxy.stop();
      throw error;
    });
    return await runUntilSignal(context, world, proxy, leave);
  },
};

/** The ID of the registered proxy that flags name; undefined if all comes from flags. */
async function registeredId({ flags, client }: CommandContext): Promise<string | undefined> {
  const serviceId = flags.text('sidecar-for');
  if (serviceId === undefined) return flags.text('proxy-id');
  const call = client.json({ path: 'agent/services' });
  const all = (await attempt('Failed looking up the proxy', call)) as Record<
    string,
    RegisteredProxy
  >;
  const ids = Object.values(all)
    .filter((one) => one.Proxy?.DestinationServiceID === serviceId)
    .map(({ ID }) => ID);
  if (ids.length === 1) return ids[0];
  const text =
    ids.length === 0
      ? `No proxy is registered for service ID "${serviceId}" at this agent`
      : `Several proxies are registered for "${serviceId}": choose one of ${ids.join(', ')} with -proxy-id`;
  throw new AgentError('INVALID_USAGE', text);
}

/** Runs a proxy as it is registered, and follows changes of the registration. */
async function runRegistered(
  context: CommandContext,
  given: { world: ReturnType<typeof meshWorldOf>; proxyId: string; datacenter: string },
): Promise<number> {
  const { world, proxyId, datacenter } = given;
  const missing = `No service with ID "${proxyId}" is registered at this agent`;
  let proxy: SidecarProxy | undefined;
  const plans: (ProxyPlan | string)[] = [];
  const registration = new FollowedValue(world, {
    path: `agent/service/${encodeURIComponent(proxyId)}`,
    onValue: (text) => {
      const plan = text === undefined ? missing : planOfRegistration(JSON.parse(text));
      if (proxy === undefined) plans.push(plan);
      else if (typeof plan === 'string')
        world.logger.warn('the registration is not usable', { plan });
      else {
        proxy.apply(plan).catch((error: unknown) => {
          world.logger.error('the changed registration could not be applied', { error });
        });
      }
    },
  });
  await registration.start();
  try {
    const first = plans.at(-1) ?? missing;
    if (typeof first === 'string') throw new AgentError('INVALID_USAGE', first);
    proxy = new SidecarProxy(world, first.service, datacenter);
    await proxy.start(first);
    context.say(describe(first));
    return await runUntilSignal(context, world, proxy);
  } finally {
    // Stop following the registration: its open blocking query would keep the process running.
    registration.stop();
  }
}

function planOfFlags({ flags }: CommandContext): ProxyPlan {
  const service = flags.text('service');
  if (service === undefined) {
    throw new AgentError('INVALID_USAGE', 'Give -sidecar-for, -proxy-id or -service');
  }
  const listen = flags.text('listen');
  const local = flags.text('service-addr');
  if ((listen === undefined) !== (local === undefined)) {
    throw new AgentError('INVALID_USAGE', '-listen and -service-addr belong together');
  }
  const inbound =
    listen === undefined || local === undefined
      ? undefined
      : {
          listen: placeOf('listen', listen, '::'),
          local: placeOf('service-addr', local, '127.0.0.1'),
        };
  return { service, inbound, upstreams: flags.list('upstream').map(upstreamOf) };
}

function upstreamOf(text: string): Upstream {
  const [, service = '', datacenters = '', address = ''] =
    /^([^:@\s]+)(?:@([^:\s]+))?:(\S+)$/.exec(text) ?? [];
  if (service === '') {
    throw new AgentError('INVALID_USAGE', `-upstream must be like db:9191, got "${text}"`);
  }
  return {
    service,
    subset: '',
    datacenters: datacenters.split(',').filter((name) => name !== ''),
    gatewayMode: '',
    listen: placeOf('upstream', address, '127.0.0.1'),
  };
}

async function register(
  { client }: CommandContext,
  id: string,
  { service, inbound }: ProxyPlan,
): Promise<() => Promise<void>> {
  if (inbound === undefined) {
    throw new AgentError('INVALID_USAGE', '-register needs -listen and -service-addr');
  }
  const { listen, local } = inbound;
  const host = listen.host === '::' || listen.host === '0.0.0.0' ? '127.0.0.1' : listen.host;
  const body = JSON.stringify({
    ...{ ID: id, Name: `${service}-proxy`, Kind: 'connect-proxy', Port: listen.port },
    ...(host === '127.0.0.1' ? {} : { Address: host }),
    Proxy: {
      ...{ DestinationServiceName: service, DestinationServiceID: service },
      ...{ LocalServiceAddress: local.host, LocalServicePort: local.port },
    },
    Check: { TCP: `${host}:${listen.port}`, Interval: '10s', Status: 'passing' },
  });
  const call = client.send({ method: 'PUT', path: 'agent/service/register', body });
  await attempt('Failed registering the proxy', call);
  return async () => {
    const path = `agent/service/deregister/${encodeURIComponent(id)}`;
    await attempt('Failed removing the registration', client.send({ method: 'PUT', path }));
  };
}

function describe({ service, inbound, upstreams }: ProxyPlan): string {
  const lines = [
    inbound === undefined
      ? `Proxy of ${service}: callers only`
      : `${service}: callers connect to ${textOf(inbound.listen)}, the service is at ${textOf(inbound.local)}`,
    ...upstreams.map((upstream) => `${upstream.service}: reached at ${textOf(upstream.listen)}`),
  ];
  return lines.join('\n');
}

function textOf({ host, port }: { readonly host: string; readonly port: number }): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

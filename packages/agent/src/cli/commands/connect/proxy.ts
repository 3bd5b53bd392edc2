import type * as api from '@konsul/client/api';
import { FollowedValue } from '@konsul/discovery/internal';
import {
  listenerFields,
  type ProxyPlan,
  placeText,
  planOfRegistration,
} from '@konsul/mesh/core/internal';
import { ownDatacenterOf, type SidecarProxy } from '@konsul/mesh/internal';
import { AgentError } from '../../../errors.js';
import { asDaemon } from '../../as-daemon.js';
import { attempt, refuseMore } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { meshFlags, meshWorldOf, runUntilSignal } from './mesh-program.js';
import { proxyFlagOf, proxySettingOf, withPortAdvice } from './port-advice.js';
import { choiceOf, proxyFlags } from './proxy-flags.js';
import { sidecarOf } from './registered-sidecar.js';
import { startProxy, waitForRights } from './start-proxy.js';

/** Time limit for deregistering, so that the proxy can exit even if the agent does not answer. */
const LEAVE_MS_MAX = 5000;

type World = ReturnType<typeof meshWorldOf>;

/** `connect proxy`. Source: Consul's command of that name. */
export const connectProxy: CliCommand = {
  usage: '[options]',
  help: 'Runs a sidecar proxy, which connects one service with others by mutual TLS. The proxy passes an incoming connection on to its service only if the intentions allow the caller. For each upstream (a service that this service calls), the proxy listens on a local port and forwards the connections. With -sidecar-for or -proxy-id, the settings come from the proxy that is registered with the agent. Otherwise give -service, with -upstream or with -listen and -service-addr.',
  flags: [...clientFlags, ...meshFlags, ...proxyFlags],
  run: (context) => asDaemon(context.host, () => runProxy(context)),
};

async function runProxy(context: CommandContext): Promise<number> {
  refuseMore(context.positionals, 0);
  const choice = choiceOf(context);
  const world = meshWorldOf(context);
  await context.client.checkToken();
  if (context.flags.text('pprof-addr') !== undefined) {
    context.host.stderr('Warning: -pprof-addr has no effect; use node --cpu-prof instead\n');
  }
  if (!(await waitForRights(context, world))) return 0;
  if (choice.type === 'flags') return await runPlan(context, world, choice.plan, choice.registerId);
  const id = choice.type === 'proxy' ? choice.id : await sidecarOf(context, choice.id);
  return await runRegistered(context, world, id);
}

/** Runs a proxy as flags describe it. */
async function runPlan(
  context: CommandContext,
  world: World,
  plan: ProxyPlan,
  registerId: string | undefined,
): Promise<number> {
  const datacenter = await ownDatacenterOf(world);
  const starting = startProxy(context.host, world, { plan, datacenter, proxyId: registerId });
  const proxy = await withPortAdvice(starting, (error) => proxyFlagOf(plan, error));
  if (proxy === undefined) return 0;
  try {
    const opened = withPort(plan, proxy.inboundPort);
    const leave =
      registerId === undefined ? undefined : await register(context, registerId, opened);
    context.say(describe(opened));
    return await runUntilSignal(context, world, proxy, leave);
  } finally {
    proxy.stop();
  }
}

/** The plan with the port that the system has chosen for `-listen :0`. */
function withPort(plan: ProxyPlan, port: number | undefined): ProxyPlan {
  const { inbound } = plan;
  if (inbound === undefined || port === undefined) return plan;
  return { ...plan, inbound: { ...inbound, listen: { ...inbound.listen, port } } };
}

/** Runs a proxy as it is registered, and follows changes of the registration. */
async function runRegistered(context: CommandContext, world: World, id: string): Promise<number> {
  const datacenter = await ownDatacenterOf(world);
  const missing = `No service with ID "${id}" is registered at this agent`;
  let proxy: SidecarProxy | undefined;
  let plan = missing as ProxyPlan | string;
  const apply = (): void => {
    if (proxy === undefined) return;
    const next = plan;
    const applied =
      typeof next === 'string'
        ? Promise.reject(new Error(next))
        : withPortAdvice(proxy.apply(next), (error) => proxySettingOf(next, error));
    applied.catch((error: unknown) => {
      world.logger.error('the changed registration could not be applied', { error });
    });
  };
  const registration = new FollowedValue(world, {
    path: `agent/service/${encodeURIComponent(id)}`,
    onValue: (text) => {
      const before = JSON.stringify(plan);
      plan = text === undefined ? missing : planOfRegistration(JSON.parse(text));
      if (JSON.stringify(plan) !== before) apply();
    },
  });
  await registration.start();
  try {
    const first = plan;
    if (typeof first === 'string') throw new AgentError('INVALID_USAGE', first);
    const starting = startProxy(context.host, world, { plan: first, datacenter, proxyId: id });
    proxy = await withPortAdvice(starting, (error) => proxySettingOf(first, error));
    if (proxy === undefined) return 0;
    if (plan !== first) apply();
    context.say(describe(first));
    return await runUntilSignal(context, world, proxy);
  } finally {
    // Stop following the registration: its open blocking query would keep the process running.
    registration.stop();
  }
}

/** Registers the proxy. @returns a function that removes the registration. */
async function register(
  { client }: CommandContext,
  id: string,
  { service, inbound }: ProxyPlan,
): Promise<() => Promise<void>> {
  const local = inbound !== undefined && 'host' in inbound.local ? inbound.local : undefined;
  const body: api.AgentServiceRegistration = {
    ID: id,
    Name: `${service}-proxy`,
    Kind: 'connect-proxy',
    ...(inbound && listenerFields(inbound.listen)),
    Proxy: {
      DestinationServiceName: service,
      ...(local && { LocalServiceAddress: local.host, LocalServicePort: local.port }),
    },
  };
  const call = client.request('PUT /v1/agent/service/register', { body });
  await attempt('Failed registering the proxy', call);
  return async () => {
    await client.request('PUT /v1/agent/service/deregister/*id', {
      params: { id },
      timeoutMs: LEAVE_MS_MAX,
    });
  };
}

function describe({ service, inbound, upstreams }: ProxyPlan): string {
  const lines = [
    inbound === undefined
      ? `${service}: only calls other services`
      : `${service}: callers connect to ${placeText(inbound.listen)}, the service is at ${placeText(inbound.local)}`,
    ...upstreams.map(({ service: name, listen }) => `${name}: reached at ${placeText(listen)}`),
  ];
  return lines.join('\n');
}

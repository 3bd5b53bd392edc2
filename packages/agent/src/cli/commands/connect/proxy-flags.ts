import type { Inbound, ProxyPlan, Upstream } from '@konsul/mesh/core/internal';
import {
  booleanFlags,
  type FlagSpec,
  type FlagValues,
  listFlags,
  valueFlags,
} from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import type { CommandContext } from '../../command.js';
import { placeOf } from './mesh-program.js';

/** The flags that say which proxy to run. Source: Consul's `connect proxy`. */
export const proxyFlags: readonly FlagSpec[] = [
  ...valueFlags({
    listen: 'Address at which other proxies reach the service, for example :21000.',
    'pprof-addr': 'Has no effect: the profiler of Go does not exist here.',
    'proxy-id': 'ID of the registered proxy to run. Default: the variable CONNECT_PROXY_ID.',
    'register-id':
      'Suffix that distinguishes several proxies of one service: with -register, the ID is SERVICE-proxy-VALUE.',
    service: 'Name of the service that the proxy belongs to.',
    'service-addr': 'Address of the service itself, for example 127.0.0.1:8080.',
    'sidecar-for':
      'ID of a registered service; its registered proxy is run. Default: the variable CONNECT_SIDECAR_FOR.',
  }),
  ...listFlags({
    upstream:
      'An upstream service and its local port, such as db:9191 or db:127.0.0.1:9191. With datacenters in the order in which they are tried: db@dc1,dc2:9191. A prepared query: db.query:9191. Repeatable.',
  }),
  ...booleanFlags({ register: 'Register the proxy of -service while it runs.' }),
];

interface RegisteredChoice {
  readonly type: 'proxy' | 'sidecar';
  readonly id: string;
}

/**
 * The proxy that a command line asks for: one registered under an id, the sidecar of a registered
 * service, or one that the flags describe.
 */
export type ProxyChoice =
  | RegisteredChoice
  | { readonly type: 'flags'; readonly plan: ProxyPlan; readonly registerId: string | undefined };

/**
 * Reads the flags that select the proxy.
 * @throws AgentError INVALID_USAGE if they contradict each other, or if one of them would have no
 * effect.
 */
export function choiceOf(context: CommandContext): ProxyChoice {
  const { flags } = context;
  const isGiven = (name: string): boolean => Boolean(flags.text(name));
  const [chosen, second] = ['service', 'proxy-id', 'sidecar-for'].filter(isGiven);
  if (second !== undefined) refuse(`Give either -${chosen} or -${second}`);
  const service = flags.text('service');
  if (service) return choiceOfService(flags, service);
  const [needless] = [
    ...['listen', 'service-addr', 'register-id'].filter(isGiven),
    ...(flags.list('upstream').length > 0 ? ['upstream'] : []),
    ...(flags.isOn('register') ? ['register'] : []),
  ];
  if (needless !== undefined) refuse(`-${needless} needs -service`);
  return registeredChoiceOf(context) ?? refuse('Give -sidecar-for, -proxy-id or -service');
}

/** The registered proxy that the flags name, or else the environment. */
export function registeredChoiceOf({
  flags,
  host: { env },
}: CommandContext): RegisteredChoice | undefined {
  const [ofProxy, ofService] = [flags.text('proxy-id'), flags.text('sidecar-for')];
  if (ofProxy && ofService) refuse('Give either -proxy-id or -sidecar-for');
  const proxyId = ofService ? undefined : ofProxy || env['CONNECT_PROXY_ID'];
  if (proxyId) return { type: 'proxy', id: proxyId };
  const serviceId = ofService || env['CONNECT_SIDECAR_FOR'];
  return serviceId ? { type: 'sidecar', id: serviceId } : undefined;
}

function choiceOfService(flags: FlagValues, service: string): ProxyChoice {
  const inbound = inboundOf(flags);
  const upstreams = flags.list('upstream').map(upstreamOf);
  const suffix = flags.text('register-id');
  const isRegistered = flags.isOn('register');
  if (isRegistered && inbound === undefined) refuse('-register needs -listen and -service-addr');
  if (suffix && !isRegistered) refuse('-register-id needs -register');
  if (inbound === undefined && upstreams.length === 0) {
    refuse('-service needs an -upstream, or -listen and -service-addr');
  }
  const registerId = isRegistered ? `${service}-proxy${suffix ? `-${suffix}` : ''}` : undefined;
  return { type: 'flags', plan: { service, inbound, upstreams }, registerId };
}

function inboundOf(flags: FlagValues): Inbound | undefined {
  const listen = flags.text('listen');
  const local = flags.text('service-addr');
  if (!listen && !local) return undefined;
  if (!listen || !local) return refuse('-listen and -service-addr must be given together');
  return {
    listen: placeOf('listen', listen, '::'),
    local: placeOf('service-addr', local, '127.0.0.1'),
  };
}

function upstreamOf(text: string): Upstream {
  const [, service = '', type, listed = '', address = ''] =
    /^([^:@\s]+?)(?:\.(service|query))?(?:@([^:\s]+))?:(\S+)$/.exec(text) ?? [];
  const listen = service === '' ? undefined : placeOf('upstream', address, '127.0.0.1');
  if (!listen?.port) return refuse(`-upstream must be like db:9191, got "${text}"`);
  const datacenters = listed.split(',').filter((name) => name !== '');
  const isQuery = type === 'query';
  if (isQuery && datacenters.length > 1) {
    refuse(`-upstream "${text}": a query runs in one datacenter, and has its own failover`);
  }
  return { service, isQuery, subset: '', datacenters, gatewayMode: '', listen };
}

/** @throws AgentError `INVALID_USAGE`, always. */
export function refuse(text: string): never {
  throw new AgentError('INVALID_USAGE', text);
}

import {
  ignoredByAllProxies,
  type LocalPlace,
  planOfRegistration,
  type RegisteredProxy,
} from '@konsul/mesh/core/internal';
import { attempt } from '../../../attempt.js';
import { clientFlags } from '../../../client-flags.js';
import type { CliCommand, CommandContext } from '../../../command.js';
import { authoritiesOf } from '../../../http-transport.js';
import { refuse, registeredChoiceOf } from '../proxy-flags.js';
import { sidecarOf } from '../registered-sidecar.js';
import { bootstrapOf } from './bootstrap.js';
import { ipPlaceOf } from './bootstrap-parts.js';
import { checkForeignFlags, envoyFlags } from './flags.js';
import { monitoringOf } from './monitoring.js';
import { checkEnvoyArguments, runEnvoy } from './run-envoy.js';
import { findXdsPort } from './xds-port.js';

type Config = Readonly<Record<string, unknown>>;
type Warn = (text: string) => void;

/** `connect envoy`. Source: Consul's command of that name. */
export const connectEnvoy: CliCommand = {
  usage: "[options] [-- ENVOY'S OPTIONS]",
  help: "Starts Envoy as the sidecar proxy that is registered with the agent, or prints Envoy's bootstrap. The agent needs xds { enabled = true }, and the token service:write on the service. Envoy is not part of Konsul: install its own build. The command passes signals on to Envoy, and ends with its exit code. Consul's flags for gateways are refused.",
  flags: [...clientFlags, ...envoyFlags],
  async run(context) {
    const { flags, positionals, say, complain } = context;
    const warn: Warn = (text) => complain(`Warning: ${text}`);
    checkForeignFlags(flags).forEach(warn);
    checkEnvoyArguments(positionals);
    const bootstrap = JSON.stringify(await readBootstrap(context, warn), undefined, 2);
    const agent = await context.client.connection();
    if (!flags.isOn('bootstrap')) return await runEnvoy(context, bootstrap, agent.token);
    if (positionals.length > 0) warn("Envoy's options have no effect with -bootstrap");
    say(bootstrap);
    return 0;
  },
};

async function readBootstrap(context: CommandContext, warn: Warn): Promise<object> {
  const { client, flags, host } = context;
  const choice = registeredChoiceOf(context) ?? refuse('Give -sidecar-for or -proxy-id');
  const admin = adminPlaceOf(flags.text('admin-bind') || '127.0.0.1:19000', warn);
  const agent = await client.connection();
  const proxyId = choice.type === 'proxy' ? choice.id : await sidecarOf(context, choice.id);
  const { service, datacenter, config } = await readProxy(context, proxyId, warn);
  const xds = await findXdsPort(context, agent, warn);
  const idle = [...flags.all().keys()].find((name) => name.startsWith('prometheus-'));
  if (idle !== undefined && !config['envoy_prometheus_bind_addr']) {
    warn(`-${idle} has no effect without envoy_prometheus_bind_addr in the proxy's config`);
  }
  const scraperAuthorities = await authoritiesOf({
    caFile: flags.text('prometheus-ca-file') || undefined,
    caPath: flags.text('prometheus-ca-path') || undefined,
  });
  const monitoring = monitoringOf({
    ...{ config, flags, admin, env: host.env, scraperAuthoritiesPem: scraperAuthorities.join('') },
    tags: {
      local_cluster: service,
      'consul.source.service': service,
      'consul.source.datacenter': datacenter,
    },
  });
  const adminLogPath = flags.text('admin-access-log-path');
  const { token } = agent;
  return bootstrapOf({ proxyId, service, token, xds, admin, adminLogPath, monitoring });
}

function adminPlaceOf(text: string, warn: Warn): LocalPlace {
  const path = /^unix:\/\/(.+)$/i.exec(text)?.[1];
  if (path !== undefined) return { path };
  const place = ipPlaceOf('-admin-bind', text, '127.0.0.1');
  if (!place.host.startsWith('127.') && place.host !== '::1') {
    warn(`everybody who reaches the admin port ${text} can read the token and stop Envoy`);
  }
  return place;
}

/** Reads a registration. Its `config` is that of `proxy-defaults`, overridden by its own. */
async function readProxy(
  context: CommandContext,
  id: string,
  warn: Warn,
): Promise<{ readonly service: string; readonly datacenter: string; readonly config: Config }> {
  const asked = context.client.request('GET /v1/agent/service/*id', {
    params: { id },
    accepts: [404],
  });
  const answer = await attempt('Failed reading the proxy', asked);
  if (answer.status === 404) refuse(`No service with ID "${id}" is registered at this agent`);
  const found = answer.json();
  const registration = found as RegisteredProxy;
  const plan = planOfRegistration(registration);
  if (typeof plan === 'string') refuse(plan);
  const isCentral = !context.flags.isOn('no-central-config');
  const Config = { ...(isCentral && (await readDefaults(context))), ...registration.Proxy?.Config };
  const ignored = ignoredByAllProxies({ ...registration.Proxy, Config });
  if (ignored.length > 0) warn(`no proxy acts on ${ignored.join(', ')}`);
  const { service } = plan;
  return { service, datacenter: found.Datacenter ?? '', config: isCentral ? Config : {} };
}

async function readDefaults({ client }: CommandContext): Promise<Config | undefined> {
  const asked = client.request('GET /v1/config/:kind/:name', {
    params: { kind: 'proxy-defaults', name: 'global' },
    // A sidecar may start while the servers have no leader.
    query: { stale: true },
    accepts: [404],
  });
  const answer = await attempt('Failed reading proxy-defaults (see -no-central-config)', asked);
  return answer.status === 404 ? undefined : (answer.json() as { Config?: Config }).Config;
}

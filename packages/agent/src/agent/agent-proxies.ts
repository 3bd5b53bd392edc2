import type { AgentApi } from '@konsul/discovery';
import { SidecarProxy } from '@konsul/mesh';
import type { Cancel } from '@konsul/runtime';
import type { AgentContext } from '../cluster/agent-context.js';
import type { LocalAgent } from '../features/operations/agent/local-agent.js';
import type { OwnSidecars } from '../features/operations/sidecars/agent/own-sidecars.js';
import { SidecarReporter } from '../features/operations/sidecars/agent/sidecar-reporter.js';
import type { LocalServicesRuntime } from '../machine/local-services-options.js';
import { OwnProxies } from '../machine/proxies/own-proxies.js';
import type { Requester } from '../request/requester.js';
import { createInnerClient, type InnerClient } from '../surfaces/http/inner-client.js';

/** The parts of an agent that its own proxies use. */
export interface ProxyParts {
  readonly requester: Requester;
  readonly shown: LocalAgent;
  readonly local: LocalServicesRuntime;
}

/**
 * Starts the proxies that run inside the agent. They call its HTTP API directly, without a network
 * connection. Each uses the token of its registration, so they have the same rights as `konsul
 * connect proxy`.
 */
export function startOwnProxies(
  context: AgentContext,
  { requester, shown, local }: ProxyParts,
): OwnProxies {
  const { config, clock, rng, logger, metrics, conditions, turns } = context;
  let ask: InnerClient | undefined;
  const proxies = new OwnProxies({
    ...{ config, local, clock, logger, conditions },
    createSidecar(service, token, proxyId) {
      ask ??= createInnerClient({ ...context, requester, local: shown }, turns);
      const world = { api: innerApi(ask, token), clock, rng, logger, metrics };
      return new SidecarProxy(world, service, config.datacenter, { proxyId });
    },
  });
  proxies.start();
  return proxies;
}

/** Keeps the leader informed of the states of this agent's sidecars. */
export function reportSidecars(
  context: AgentContext,
  parts: {
    readonly member: { readonly datacenterSize: number };
    readonly requester: Requester;
    readonly sidecars: OwnSidecars;
  },
): Cancel {
  const datacenterSize = (): number => parts.member.datacenterSize;
  const reporter = new SidecarReporter({ ...context, ...parts, datacenterSize });
  return () => reporter.stop();
}

function innerApi(ask: InnerClient, token: () => string): AgentApi {
  return {
    address: 'this machine',
    async send({ path: target, ...call }) {
      const { status, headers, body: text } = await ask({ ...call, target, token: token() });
      call.signal.throwIfAborted();
      const index = Number(headers['X-Consul-Index'] ?? 0);
      const { 'X-Consul-Contenthash': hash = '', 'X-Konsul-Error': code } = headers;
      return { status, index, hash, text, code };
    },
  };
}

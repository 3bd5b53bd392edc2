import { networkInterfaces } from 'node:os';
import { formatEndpoint } from '@konsul/runtime/internal';
import type { AgentContext } from '../../../../../cluster/agent-context.js';
import { API_PORTS_TAG, apiPortsOf } from '../../../../../cluster/gossip/agent-tags.js';
import { decodeServerTags, segmentEndpoint } from '../../../../../cluster/gossip/member-tags.js';
import type { ServerParts } from '../../../../../cluster/server-module.js';
import { isNetwork } from '../../../../../config/address-ranges.js';
import { hasAgentlessBlock } from '../../../../../config/agentless-settings.js';
import type { WithCheckTargets } from '../../endpoints.js';
import type { CheckRule } from '../definitions.js';
import { checkProblem, type ServerPorts, type TargetRule, targetOf } from './target-rule.js';

type Server = Pick<ServerParts, 'context' | 'lanServers'>;

/** The servers and the machine's addresses are read again after this time. */
const KEPT_MS = 1000;

/**
 * Makes the rule for the checks of a request. Its refusal names the target. A leader without the block
 * applies the `check_targets` of the server that has taken the request. That opens no target, since each
 * server judges every dial by its own settings.
 */
export function checkRuleOf(server: Server): (request: WithCheckTargets) => CheckRule {
  const ownRule = targetRuleOf(server);
  const hasBlock = hasAgentlessBlock(server.context.config.agentless);
  return ({ checkTargets = [] }) =>
    (check, address) => {
      const rule = hasBlock
        ? ownRule()
        : { ...ownRule(), checkTargets: checkTargets.filter(isNetwork) };
      const problem = checkProblem(check, address, rule);
      const target = problem === undefined ? undefined : targetOf(check, address);
      return target === undefined ? problem : `${problem} (${formatEndpoint(target)})`;
    };
}

/** Makes a function that gives the present rule of this server. */
export function targetRuleOf(server: Server): () => TargetRule {
  const { config, clock } = server.context;
  let kept: { readonly rule: TargetRule; readonly untilMs: number } | undefined;
  return () => {
    if (kept === undefined || clock.nowMs() >= kept.untilMs) {
      const rule = { checkTargets: config.agentless.checkTargets, servers: serverPortsOf(server) };
      kept = { rule, untilMs: clock.nowMs() + KEPT_MS };
    }
    return kept.rule;
  };
}

function serverPortsOf({ context, lanServers }: Server): ServerPorts[] {
  const { config } = context;
  const { server, serfLan, serfWan } = config.ports;
  const apiPorts = apiPortsOf(config);
  const own = {
    hosts: [
      '127.0.0.1',
      config.advertiseAddress,
      config.advertiseAddressWan,
      ...machineAddresses(context),
    ],
    ports: [server, serfLan, serfWan, ...apiPorts, ...config.segments.map(({ port }) => port)],
  };
  const members = lanServers().filter(({ status }) => status !== 'left');
  const announced = members.map(({ endpoint, tags }) => {
    const { rpcPort = 0, wanJoinPort = 0 } = decodeServerTags(tags) ?? {};
    const segments = config.segments.flatMap(({ name }) => segmentEndpoint(tags, name) ?? []);
    const listeners = [endpoint, ...segments];
    // A server without `check_targets` announces no such ports, and most likely has those of this one.
    const ofApi = tags[API_PORTS_TAG]?.split(',').map(Number) ?? apiPorts;
    return {
      hosts: listeners.map(({ host }) => host),
      ports: [rpcPort, wanJoinPort, ...ofApi, ...listeners.map(({ port }) => port)],
    };
  });
  return [own, ...announced];
}

function machineAddresses({ network }: AgentContext): string[] {
  if (network !== undefined) return [];
  try {
    return Object.values(networkInterfaces()).flatMap((all = []) =>
      all.map(({ address }) => address),
    );
  } catch {
    // Some sandboxes do not list their interfaces.
    return [];
  }
}

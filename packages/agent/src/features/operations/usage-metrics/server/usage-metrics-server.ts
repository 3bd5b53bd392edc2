import type { AgentContext } from '../../../../cluster/agent-context.js';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import { isLiving } from '../../../../cluster/gossip/merge-rule.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import { createRepeater } from '../../../../cluster/repeater.js';
import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import { type State, treeOf } from '../../../../store/state.js';
import { kvTable } from '../../../data/kv/table.js';
import { catalogUsageOf } from '../../../data/usage/endpoints.js';
import { kindNames } from '../../../mesh/config-entries/kinds.js';
import { configTable, entryKey } from '../../../mesh/config-entries/table.js';

const INTERVAL_MS = 10_000;

/** Publishes the numbers of members and of stored objects as gauges, on every server. */
export function usageMetricsServer({ context, holder, members }: ServerParts): ServerModule {
  const { config, clock, rng, logger, metrics } = context;
  const labels = { datacenter: config.datacenter };
  members.index(livingRoleOf);
  const repeater = createRepeater({
    intervalMs: INTERVAL_MS,
    clock,
    rng,
    task: async () => {
      metrics.gauge('members.servers', members.namesWith(livingRoleOf, 'server').size, labels);
      metrics.gauge('members.clients', members.namesWith(livingRoleOf, 'client').size, labels);
      measureState(context, holder.state);
    },
    onError: (error) => logger.warn('the usage could not be measured', { error }),
  });
  return { start: () => repeater.trigger(), stop: () => repeater.stop() };
}

export function livingRoleOf(member: PoolMember): 'server' | 'client' | undefined {
  if (!isLiving(member)) return undefined;
  return decodeServerTags(member.tags) === undefined ? 'client' : 'server';
}

/** Takes the same time for any amount of data, because the trees know their sizes. */
function measureState({ config: { datacenter }, metrics }: AgentContext, state: State): void {
  const usage = catalogUsageOf(state);
  metrics.gauge('state.nodes', usage.nodeCount, { datacenter });
  metrics.gauge('state.services', usage.serviceCount, { datacenter });
  metrics.gauge('state.service_instances', usage.instanceCount, { datacenter });
  metrics.gauge('state.billable_service_instances', usage.ordinaryInstanceCount, { datacenter });
  for (const { kind, instanceCount } of usage.kinds) {
    metrics.gauge('state.connect_instances', instanceCount, { datacenter, kind });
  }
  metrics.gauge('state.kv_entries', treeOf(state, kvTable).size, { datacenter });
  for (const kind of kindNames()) {
    const count = treeOf(state, configTable).count(entryKey(kind));
    metrics.gauge('state.config_entries', count, { datacenter, kind });
  }
}

import type { Metrics } from '@konsul/runtime';
import type { ServerRole } from '../request/server-role.js';
import type { AgentContext } from './agent-context.js';
import { createRepeater } from './repeater.js';

/** The gauges are set at intervals, because `onLeaderChanged` does not report a lost leader. */
const INTERVAL_MS = 1000;
const ACL_WRITE = /^ACL\.(AuthMethod|BindingRule|Policy|Role|Token)(\w+)$/;

/**
 * Updates the gauges that say whether this server leads, and whether it knows a leader.
 *
 * @returns a function that stops this.
 */
export function reportLeadership(
  { clock, rng, logger, metrics }: AgentContext,
  role: ServerRole,
): () => void {
  const repeater = createRepeater({
    intervalMs: INTERVAL_MS,
    clock,
    rng,
    task: async () => {
      metrics.gauge('server.isLeader', role.isReadyLeader ? 1 : 0);
      metrics.gauge('server.has_leader', role.isLeaderKnown ? 1 : 0);
    },
    onError: (error) => logger.warn('the leadership could not be measured', { error }),
  });
  repeater.trigger();
  return () => repeater.stop();
}

/**
 * Records the duration of a write to keys, sessions, the catalogue or access control, or of a
 * transaction, in the metrics that Consul's dashboards use.
 */
export function measureWrite(metrics: Metrics, endpoint: string, durationMs: number): void {
  switch (endpoint) {
    case 'KVS.Apply':
      metrics.sample('kvs.apply', durationMs);
      break;
    case 'Txn.Apply':
      metrics.sample('txn.apply', durationMs);
      break;
    case 'Session.Apply':
      metrics.sample('session.apply', durationMs);
      break;
    case 'Catalog.Register':
      metrics.sample('catalog.register', durationMs);
      break;
    case 'Catalog.Deregister':
      metrics.sample('catalog.deregister', durationMs);
      break;
    default:
      measureAclWrite(metrics, endpoint, durationMs);
  }
}

function measureAclWrite(metrics: Metrics, endpoint: string, durationMs: number): void {
  const [, object, verb] = ACL_WRITE.exec(endpoint) ?? [];
  if (object === undefined) return;
  metrics.sample('acl.apply', durationMs);
  if (verb === 'Delete') metrics.sample(`acl.${object.toLowerCase()}.delete`, durationMs);
  else metrics.sample(`acl.${object.toLowerCase()}.upsert`, durationMs);
}

import { timeoutSignal } from '@konsul/runtime/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { waitingChanges } from '../../../access/acl/token-changes.js';
import { federationStatus } from '../../../global/federation/endpoints.js';
import { roleOf } from '../../../global/federation/table.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { Cause } from '../causes.js';
import {
  explainReplication,
  explainWaitingChanges,
  laggingSecondaries,
} from '../explain-replication.js';

const STATUS_TIMEOUT_MS = 2000;
/** The probes wait for this answer of the datacenter's own leader. */
const BUSY_TIMEOUT_MS = 500;

/** Whether a long transfer of global data fills the link between this datacenter and another. */
export async function isLinkBusy(
  server: ServerParts,
  other: string,
  asker: RequestCaller,
): Promise<boolean> {
  const own = server.context.config.datacenter;
  const primary = roleOf(server.holder.state).record?.primary;
  if (other === own || (primary !== own && primary !== other)) return false;
  const causes = await replicationCauses(server, other, asker, BUSY_TIMEOUT_MS);
  return causes.some(({ cause }) => cause === 'replication-behind');
}

/**
 * Asks, with the caller's token, about the long transfers of global data from or to a datacenter.
 * If this datacenter is one of their ends, the question stays off the busy link.
 */
export async function replicationCauses(
  { holder, context, requester, use }: ServerParts,
  explained: string,
  { token, neighbour }: RequestCaller,
  timeoutMs: number = STATUS_TIMEOUT_MS,
): Promise<readonly Cause[]> {
  const { record } = roleOf(holder.state);
  const isShown = (name: string): boolean => use(reachServer).mayLearn(neighbour, name);
  if (!record?.members.includes(explained) || ![explained, record.primary].every(isShown))
    return [];
  const own = context.config.datacenter;
  const datacenter = [own, explained].includes(record.primary) ? own : explained;
  const signal = timeoutSignal(context.clock, timeoutMs);
  const options = { datacenter, token, signal, isOverview: true };
  const report = await requester()
    .serve(federationStatus, {}, options)
    .catch(() => undefined);
  if (report === undefined) return [];
  const transfers = explainReplication(report);
  // A full link has moments without a transfer, between two answers.
  const behind = [...transfers.map(({ subject }) => subject), ...laggingSecondaries(report)];
  if (behind.length === 0) return [];
  const waiting = await requester()
    .serve(waitingChanges, {}, options)
    .catch(() => []);
  const permissions = waiting
    .filter((one) => behind.includes(one.datacenter))
    .flatMap(explainWaitingChanges);
  return [...transfers, ...permissions].filter(
    ({ subject }) => isShown(subject) && [subject, record.primary].includes(explained),
  );
}

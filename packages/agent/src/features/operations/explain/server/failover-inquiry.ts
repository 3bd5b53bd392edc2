import { hasElections } from '@konsul/replicator';
import { timeoutSignal } from '@konsul/runtime';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { federationStatus } from '../../../global/federation/endpoints.js';
import { roleOf } from '../../../global/federation/table.js';
import { federationView } from '../../../global/federation/views.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { explainFailover, type FailoverDiagnosis } from '../explain-failover.js';

const STATUS_TIMEOUT_MS = 2000;

/**
 * Asks this datacenter and its primary about the elections, with the caller's token. A caller from
 * which a member is hidden learns nothing, since the answer names the voters.
 */
export async function askAboutFailover(
  { holder, context, requester, use }: ServerParts,
  { token, neighbour }: RequestCaller,
): Promise<FailoverDiagnosis> {
  const { record } = roleOf(holder.state);
  const isShown = record?.members.every((name) => use(reachServer).mayLearn(neighbour, name));
  if (record === undefined || !hasElections(record) || !isShown) return explainFailover([]);
  const signal = timeoutSignal(context.clock, STATUS_TIMEOUT_MS);
  const statuses = await Promise.all(
    [...new Set([context.config.datacenter, record.primary])].map((datacenter) =>
      requester()
        .serve(federationStatus, {}, { datacenter, token, signal })
        .then(federationView, () => []),
    ),
  );
  return explainFailover(statuses.flat());
}

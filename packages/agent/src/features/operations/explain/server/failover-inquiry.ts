import type * as api from '@konsul/client/api';
import { hasElections } from '@konsul/replicator';
import { timeoutSignal } from '@konsul/runtime';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { federationStatus } from '../../../global/federation/endpoints.js';
import { electionOf } from '../../../global/federation/failover-text.js';
import { roleOf } from '../../../global/federation/table.js';
import { federationView } from '../../../global/federation/views.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { explainFailover, type FailoverDiagnosis } from '../explain-failover.js';

const STATUS_TIMEOUT_MS = 2000;

/**
 * Asks this datacenter, its primary and the voters about the elections, with the caller's token. A caller from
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
  const ask = async (names: readonly string[]): Promise<readonly api.FederationStatus[]> => {
    const asking = names.map((datacenter) =>
      requester()
        .serve(federationStatus, {}, { datacenter, token, signal, isOverview: true })
        .then(federationView, () => []),
    );
    return (await Promise.all(asking)).flat();
  };
  const first = [...new Set([context.config.datacenter, record.primary])];
  const statuses = await ask(first);
  // Only a voter's own status says which release it runs. Its view of the elections may be outdated.
  const voters = (electionOf(statuses)?.Voters ?? [])
    .filter(({ Datacenter, Reachable }) => Reachable === true && !first.includes(Datacenter))
    .map(({ Datacenter }) => Datacenter);
  const older = (await ask(voters)).filter(({ IgnoresHome }) => IgnoresHome);
  return explainFailover([
    ...statuses,
    ...older.map(({ Datacenter }) => ({ Datacenter, IgnoresHome: true })),
  ]);
}

import { hasElections } from '@konsul/replicator/internal';
import { timeoutSignal } from '@konsul/runtime/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { federationStatus } from '../../../global/federation/endpoints.js';
import { electionOf } from '../../../global/federation/failover-text.js';
import { roleOf } from '../../../global/federation/table.js';
import { federationView } from '../../../global/federation/views.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { SettingsDiagnosis } from '../compare-settings.js';
import { explainFailover, type FailoverDiagnosis } from '../explain-failover.js';
import { askVoters } from './settings-inquiry.js';

const STATUS_TIMEOUT_MS = 2000;

/**
 * Asks this datacenter and its primary about the elections, with the caller's token, and
 * compares the voters' settings. A caller from which a member is hidden learns nothing, since the answer
 * names the voters.
 */
export async function askAboutFailover(
  server: ServerParts,
  { token, neighbour }: RequestCaller,
): Promise<FailoverDiagnosis & SettingsDiagnosis> {
  const { holder, context, requester, use } = server;
  const { record } = roleOf(holder.state);
  const isShown = record?.members.every((name) => use(reachServer).mayLearn(neighbour, name));
  if (record === undefined || (record.members.length < 2 && !hasElections(record)) || !isShown)
    return { sentences: [], causes: [], notes: [] };
  const signal = timeoutSignal(context.clock, STATUS_TIMEOUT_MS);
  const asking = [...new Set([context.config.datacenter, record.primary])].map((datacenter) =>
    requester()
      .serve(federationStatus, {}, { datacenter, token, signal, isOverview: true })
      .then(federationView, () => []),
  );
  const statuses = (await Promise.all(asking)).flat();
  const reachable = (electionOf(statuses)?.Voters ?? [])
    .filter(({ Reachable }) => Reachable === true)
    .map(({ Datacenter }) => Datacenter);
  const offering = statuses.flatMap(({ Offering = [] }) => Offering);
  const facts = { primary: record.primary, hasElections: hasElections(record) };
  // Without elections, any member may be the one whose vote is missing.
  const candidates = offering.length === 0 ? [] : [record.primary, ...offering, ...record.members];
  const settings = await askVoters(server, facts.hasElections ? reachable : candidates, facts);
  const { sentences, causes } = explainFailover(statuses);
  return { sentences, causes: [...causes, ...settings.causes], notes: settings.notes };
}

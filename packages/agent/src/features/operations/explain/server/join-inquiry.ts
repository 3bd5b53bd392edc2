import { timeoutSignal } from '@konsul/runtime/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { isAwaitingTokens } from '../../../access/acl/authorizer.js';
import { federationStatus } from '../../../global/federation/endpoints.js';
import { federationServer } from '../../../global/federation/server/federation-server.js';
import { joinStateOf } from '../../../global/federation/server/join-state.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { Cause } from '../causes.js';

const STATUS_TIMEOUT_MS = 2000;

/** Says why this datacenter has not joined the federation that `primary_datacenter` names. */
export async function joinCauses(
  server: ServerParts,
  { token, neighbour }: RequestCaller,
): Promise<readonly Cause[]> {
  const { holder, context, requester, use } = server;
  const { datacenter: subject, primaryDatacenter, acl } = context.config;
  const { reach, mayLearn } = use(reachServer);
  if (!mayLearn(neighbour, primaryDatacenter)) return [];
  const joinState = joinStateOf(holder.state, context.config);
  const named = `primary_datacenter names "${primaryDatacenter}"`;
  // Without a route, the setting may be left over, or name a datacenter that runs Consul.
  if (joinState === 'holding-data' && reach.pathsTo(primaryDatacenter).length > 0) {
    return [{ cause: 'own-global-data', subject, evidence: [named] }];
  }
  // The cause `no-tokens` gives the same reason.
  const lacksTokens = acl.isEnabled === true && isAwaitingTokens(holder.state, subject);
  if (joinState !== 'joining' || lacksTokens) return [];
  // The reason can name datacenters that are hidden from the caller's datacenter.
  if (neighbour !== undefined) return [{ cause: 'not-federated', subject, evidence: [named] }];
  const signal = timeoutSignal(context.clock, STATUS_TIMEOUT_MS);
  // Only the leader knows why its last attempt has failed.
  const reason = await requester()
    .serve(federationStatus, {}, { token, signal })
    .then(
      ({ lastError }) => lastError,
      () => use(federationServer).federation.blocker,
    );
  return [{ cause: 'not-federated', subject, evidence: [reason || named] }];
}

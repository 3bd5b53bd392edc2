import { json } from '../../../kit/http/api-response.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import { aclReplication, HELD_INDEX_HEADER } from '../../global/federation/acl-replication.js';
import type { RouteContext } from '../../route-context.js';

/** Go's zero time, which Go clients read as "never". */
const NEVER = '0001-01-01T00:00:00Z';

/** The route that reports replication from the primary datacenter. */
export function replicationRoutes({ requester, clock }: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/acl/replication',
      summary:
        'Reports the state of the replication of policies, roles and tokens from the primary datacenter. The header `X-Konsul-Held-Index` has the index of the last global write that this datacenter holds, also at the primary.',
      methods: {
        GET: async ({ options }) => {
          const status = await requester.serve(aclReplication, {}, options);
          const { primary, datacenter, proofAgeSeconds, lagSeconds, lastError } = status;
          const isSecondary = primary !== '' && primary !== datacenter;
          const isRunning = isSecondary && lagSeconds !== undefined;
          // Policies, roles and tokens share the primary's log, so one replication index covers all
          // three. Changes after this index have not arrived in this datacenter yet.
          const heldIndex = isSecondary ? status.heldIndex : 0;
          const provenAtMs = clock.wallMs() - (proofAgeSeconds ?? 0) * 1000;
          const isProven = isSecondary && proofAgeSeconds !== undefined;
          const headers = { [HELD_INDEX_HEADER]: String(status.heldIndex) };
          return json(
            {
              Enabled: isSecondary,
              Running: isRunning,
              SourceDatacenter: isSecondary ? primary : '',
              ReplicationType: isSecondary ? 'tokens' : '',
              ReplicatedIndex: heldIndex,
              ReplicatedRoleIndex: heldIndex,
              ReplicatedTokenIndex: heldIndex,
              LastSuccess: isProven ? new Date(provenAtMs).toISOString() : NEVER,
              LastError: NEVER,
              LastErrorMessage: isSecondary ? lastError : '',
            },
            headers,
          );
        },
      },
    },
  ];
}

import type { WriteOperation } from '@konsul/replicator/core';
import { guardedWrites } from '../../src/features/global/federation/requests/guarded-writes.js';
import { versionAt } from '../../src/features/global/federation/requests/indexes.js';
import type { GlobalRequest } from '../../src/features/global/federation/requests/messages.js';
import { planInputOf, planOf } from '../../src/features/global/federation/requests/plan.js';
import { roleOf } from '../../src/features/global/federation/table.js';
import type { GlobalEndpoint } from '../../src/features/global-rule.js';
import type { State } from '../../src/store/state.js';

/** A request as a datacenter with this state sends it to the primary. */
export function sentRequest<Request, Response>(
  endpoint: GlobalEndpoint<Request, Response>,
  request: Request,
  { state, id }: { readonly state: State; readonly id: string },
): GlobalRequest {
  const { cuts = 0, epoch = 0, primary = '' } = roleOf(state).record ?? {};
  const versions: GlobalRequest['versions'][number][] = [];
  endpoint.global.mapIndexes?.(request, (key, index) => {
    versions.push(versionAt(state, key, index));
    return index;
  });
  const claim = { cuts, epoch, primary };
  return {
    id,
    claim,
    endpoint: endpoint.name,
    request: endpoint.request.encode(request),
    versions,
  };
}

/** The item writes that the fallback sends for a request. @throws Error if the request fails here. */
export function fallbackWrites<Request, Response>(
  { global: rule }: GlobalEndpoint<Request, Response>,
  request: Request,
  state: State,
): readonly WriteOperation[] {
  const input = planInputOf(rule, request, state);
  const { after, ...plan } = planOf(rule, request, { ...input, nowMs: 0 });
  if (after === undefined) throw new Error(`nothing is sent: ${JSON.stringify(plan.response)}`);
  return guardedWrites({ ...input, ...plan, after });
}

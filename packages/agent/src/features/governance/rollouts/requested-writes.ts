import type { WriteOperation } from '@konsul/replicator/core';
import type { AclPermissions } from '../../../request/access-rule.js';
import type { WriteEndpoint } from '../../../request/endpoint.js';
import { isFailure } from '../../../store/apply-entry.js';
import { isMalformed } from '../../../store/codec.js';
import { type State, treeOf } from '../../../store/state.js';
import {
  policyCreate,
  policyDelete,
  policyUpdate,
  roleCreate,
  roleDelete,
  roleUpdate,
} from '../../access/acl/write-endpoints.js';
import { kvApply } from '../../data/kv/endpoints.js';
import { GLOBAL_PREFIX } from '../../data/kv/global-keys.js';
import { kvTable } from '../../data/kv/table.js';
import { globalKindsOf } from '../../global/federation/kinds.js';
import { type Plan, planOf, targetsOf } from '../../global/federation/requests/plan.js';
import { withoutStaged } from '../../global/federation/staged-items.js';
import type { GlobalWriteEndpoint } from '../../global-rule.js';
import { configApply, configDelete } from '../../mesh/config-entries/endpoints.js';
import { intentionApply } from '../../mesh/intentions/endpoints.js';
import { claimConflict } from './claims.js';
import { quoteKey } from './item-types.js';

/**
 * One write of a rollout, encoded as a request to the ordinary write endpoint. This gives a rollout
 * the same validation and the same access rules as plain writes.
 */
export interface RequestedWrite {
  readonly endpoint: string;
  readonly request: Uint8Array;
}

type AnyWrite = GlobalWriteEndpoint<unknown, unknown>;

const endpoints = [
  kvApply,
  configApply,
  configDelete,
  intentionApply,
  policyCreate,
  policyUpdate,
  policyDelete,
  roleCreate,
  roleUpdate,
  roleDelete,
] as readonly AnyWrite[];

/** Encodes a request to a write endpoint as a part of a rollout. */
export function requestedWrite<Request, Response>(
  endpoint: WriteEndpoint<Request, Response>,
  request: Request,
): RequestedWrite {
  return { endpoint: endpoint.name, request: endpoint.request.encode(request) };
}

function decode(write: RequestedWrite): { endpoint: AnyWrite; request: unknown } | undefined {
  const endpoint = endpoints.find(({ name }) => name === write.endpoint);
  const request = endpoint?.request.decode(write.request);
  return endpoint === undefined || isMalformed(request) ? undefined : { endpoint, request };
}

/**
 * Checks the caller's rights for all writes. Returns the reason for a denial, or undefined if all
 * writes are allowed.
 */
export function deniedWrite(
  writes: readonly RequestedWrite[],
  state: State,
  may: AclPermissions,
): string | undefined {
  for (const write of writes) {
    const read = decode(write);
    const refusal = read?.endpoint.rule.authorise(read.request, state, may);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

/**
 * Converts the requested writes into operations. Each write is dry-run on the result of the earlier
 * ones, because writes can depend on each other: two intentions with the same destination share one
 * entry, and a role may use a new policy.
 *
 * @returns a reason instead if one of the writes is invalid.
 */
export function operationsOf(
  writes: readonly RequestedWrite[],
  shown: State,
): readonly WriteOperation[] | string {
  const all: WriteOperation[] = [];
  let state = withoutStaged(shown, globalKindsOf(shown));
  for (const [at, write] of writes.entries()) {
    const plan = tryWrite(write, state);
    if (typeof plan === 'string') return `change ${at + 1}: ${plan}`;
    all.push(...plan.operations);
    state = plan.after;
  }
  return all;
}

function tryWrite(write: RequestedWrite, state: State): Required<Omit<Plan, 'response'>> | string {
  const read = decode(write);
  if (read === undefined) return 'only keys, config entries, policies and roles change in waves';
  const { endpoint, request } = read;
  const command = endpoint.command(request, undefined, state);
  if (isFailure(command)) return command.message;
  const { global: rule } = endpoint;
  if (rule.isGlobal?.(request, state) === false) {
    return `only keys below "${GLOBAL_PREFIX}" change in waves`;
  }
  const subjects = rule.subjects(request, state);
  // Refuse even a write that changes nothing: another rollout is about to change its item.
  const claim = claimConflict(state, targetsOf(subjects));
  if (claim !== undefined) return claim;
  const { response, after, operations } = planOf(rule, request, { state, subjects, nowMs: 0 });
  if (isFailure(response)) return response.message;
  if (after === undefined) return 'the key was changed after the index that was given';
  return missingItem(endpoint, request, { operations, state }) ?? { after, operations };
}

/**
 * Returns an error text if a deletion targets an item that does not exist, since its name is most
 * likely misspelt.
 */
function missingItem(
  endpoint: AnyWrite,
  request: unknown,
  { operations, state }: { operations: readonly WriteOperation[]; state: State },
): string | undefined {
  const { type = '', key, prefix, ...others } = request as Record<string, string | undefined>;
  if (!/delete/i.test(endpoint.name + type)) return undefined;
  const pairs = treeOf(state, kvTable);
  if (prefix !== undefined) {
    return pairs.count(prefix) > 0
      ? undefined
      : `there is no key below ${quoteKey(prefix)} to delete`;
  }
  if (key !== undefined) {
    return pairs.get(key) === undefined ? `there is no key ${quoteKey(key)} to delete` : undefined;
  }
  const name = others['id'] ?? others['name'] ?? `${others['source']}:${others['destination']}`;
  return operations.length > 0 ? undefined : `there is no ${JSON.stringify(name)} to delete`;
}

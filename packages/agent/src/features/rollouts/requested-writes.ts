import type { WriteOperation } from '@konsul/replicator/core';
import type { AclVerdict } from '../../request/access-rule.js';
import type { WriteEndpoint } from '../../request/endpoint.js';
import { isFailure } from '../../store/apply-entry.js';
import { isMalformed } from '../../store/codec.js';
import { type State, treeOf } from '../../store/state.js';
import { StateTransaction } from '../../store/state-transaction.js';
import {
  policyCreate,
  policyDelete,
  policyUpdate,
  roleCreate,
  roleDelete,
  roleUpdate,
} from '../acl/write-endpoints.js';
import { configApply, configDelete } from '../config-entries/endpoints.js';
import { globalKinds } from '../federation/kinds.js';
import { kindOf } from '../federation/replace-items.js';
import { withoutStaged } from '../federation/staged-items.js';
import { intentionApply } from '../intentions/endpoints.js';
import { kvApply } from '../kv/endpoints.js';
import { GLOBAL_PREFIX } from '../kv/global-keys.js';
import { kvTable } from '../kv/table.js';
import { quoteKey } from './item-types.js';

/**
 * One write of a rollout, encoded as a request to the ordinary write endpoint. This gives a rollout
 * the same validation and the same access rules as plain writes.
 */
export interface RequestedWrite {
  readonly endpoint: string;
  readonly request: Uint8Array;
}

type AnyWrite = WriteEndpoint<unknown, unknown>;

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
  may: AclVerdict,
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
  let state = withoutStaged(shown, globalKinds);
  for (const [at, write] of writes.entries()) {
    const operations = tryWrite(write, state);
    if (typeof operations === 'string') return `change ${at + 1}: ${operations}`;
    all.push(...operations);
    state = withOperations(state, operations);
  }
  return all;
}

function tryWrite(write: RequestedWrite, state: State): readonly WriteOperation[] | string {
  const read = decode(write);
  if (read === undefined) return 'only keys, config entries, policies and roles change in waves';
  const command = read.endpoint.command(read.request, undefined, state);
  if (isFailure(command)) return command.message;
  const operations = read.endpoint.global?.(read.request, state);
  if (operations === undefined) return `only keys below "${GLOBAL_PREFIX}" change in waves`;
  if (operations === 'conflict') return 'the key was changed after the index that was given';
  if (isFailure(operations)) return operations.message;
  // A write that changes nothing yields only a check, which a rollout does not need.
  const changes = operations.filter(({ type }) => type !== 'check');
  return missingItem(read.endpoint, read.request, { operations: changes, state }) ?? changes;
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

function withOperations(state: State, operations: readonly WriteOperation[]): State {
  const transaction = new StateTransaction(state, Number.MAX_SAFE_INTEGER - 1);
  for (const operation of operations) {
    const key = operation.type === 'delete-prefix' ? operation.prefix : operation.key;
    const kind = kindOf(globalKinds, key);
    if (operation.type === 'set') kind?.put(transaction, key, operation.value);
    if (operation.type === 'delete') kind?.delete(transaction, key);
    if (operation.type === 'delete-prefix') kind?.deletePrefix(transaction, key);
  }
  return transaction.commit().state;
}

import { itemKinds, type WriteOperation } from '@konsul/replicator/core/internal';
import { isMalformed } from '../../../store/codec.js';
import type { State } from '../../../store/state.js';
import { managementPolicy } from '../../access/acl/built-in.js';
import { tokenDefinitionCodec } from '../../access/acl/table.js';
import type { GlobalItems } from '../../global/federation/global-items.js';
import { globalItemsOf } from '../../global/federation/global-items.js';
import { kindOf } from '../../global/federation/replace-items.js';
import { entryDefinitionCodec, type JsonObject } from '../../mesh/config-entries/table.js';
import { deferredWritesHook } from './usage.js';

/**
 * Whether a write is exempt from both the quota and the rate limit. Operators must always be able
 * to delete data, revoke rights, stop a rollout, and regain control of the federation.
 */
export function isExempt(operations: readonly WriteOperation[], state: State): boolean {
  const items = globalItemsOf(state);
  const deferred = state.hooks.only(deferredWritesHook);
  const sets = operations.filter((operation) => operation.type === 'set');
  // One operation that stops a rollout exempts the whole write. The reason is that aborting a
  // finished rollout restores the old values in the same write that updates the rollout's record.
  return (
    sets.some((set) => deferred?.isStop(set, items)) ||
    sets.every(({ key, value }) => isExemptValue(key, value, items))
  );
}

function isExemptValue(key: string, value: Uint8Array, items: GlobalItems): boolean {
  const exists = (): boolean => items.head(key)?.isDeleted === false;
  switch (kindOf(items.kinds, key)?.number) {
    // Every change to an existing policy or role is exempt, because it may revoke rights. Even a
    // change that only adds text can do so, for example by adding a deny rule.
    case itemKinds.aclPolicy:
    case itemKinds.aclRole:
      return exists();
    case itemKinds.aclToken:
      return exists() || isManagementToken(value);
    case itemKinds.caCert:
      return true;
    case itemKinds.intention:
      return onlyDenies(value, items.get(key)?.value);
    default:
      return false;
  }
}

/** Whether a token is a management token, such as the one that the ACL bootstrap creates. */
function isManagementToken(value: Uint8Array): boolean {
  const token = tokenDefinitionCodec.decode(value);
  if (isMalformed(token) || token.authMethod !== '') return false;
  return token.policies.some(({ id }) => id === managementPolicy.id);
}

/**
 * Whether a config entry holds intentions, and every source in it either denies access or is
 * unchanged.
 */
function onlyDenies(value: Uint8Array, before: Uint8Array | undefined): boolean {
  const known = new Set((before && sourcesOf(before))?.map((source) => JSON.stringify(source)));
  const isHarmless = (source: JsonObject | null): boolean =>
    source?.['Action'] === 'deny' || known.has(JSON.stringify(source));
  return sourcesOf(value)?.every(isHarmless) ?? false;
}

function sourcesOf(value: Uint8Array): readonly (JsonObject | null)[] | undefined {
  const entry = entryDefinitionCodec.decode(value);
  if (isMalformed(entry) || entry.kind !== 'service-intentions') return undefined;
  const { Sources: sources } = entry.content;
  return Array.isArray(sources) ? sources : [];
}

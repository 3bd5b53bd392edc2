import type { Version } from '@konsul/replicator/core';
import type { ByteString } from '../../../../../store/byte-string.js';
import { type Codec, isMalformed } from '../../../../../store/codec.js';
import type { Indexed } from '../../../../../store/indexed.js';
import { type State, tablesIndex } from '../../../../../store/state.js';
import type { StateTransaction } from '../../../../../store/state-transaction.js';
import type { Table } from '../../../../../store/table.js';
import { globalKindsOf } from '../../../../global/federation/kinds.js';
import { problemOf } from '../../../../global/federation/replace-items.js';
import { stagedTable } from '../../../../global/federation/table.js';
import type { AclPolicy, AclRole, AclToken } from '../../model.js';
import {
  GLOBAL_POLICIES,
  GLOBAL_ROLES,
  GLOBAL_TOKENS,
  policyDefinitionCodec,
  policyKey,
  policyTable,
  roleDefinitionCodec,
  roleKey,
  roleTable,
  tokenDefinitionCodec,
  tokenTable,
} from '../../table.js';
import type { TokenChanges } from '../../token-changes.js';

/** A token that the primary has sent ahead of the copy. */
export interface ResolvedToken {
  readonly key: ByteString;
  readonly token: AclToken;
  readonly asOf: Version;
  /** The copy's version at the question. The answer left out the roles and policies that it had. */
  readonly held: Version;
  /** Writes the token, its roles and its policies into a transaction that is never installed. */
  addTo(transaction: StateTransaction): void;
}

/** Rows by their keys; undefined: deleted. */
type Rows<Row> = ReadonlyMap<ByteString, Row | undefined>;

/** The tokens of an answer; none if this release cannot read all its items, and so might miss a denial. */
export function resolvedTokens(
  state: State,
  { items, cursors: { asOf } }: TokenChanges,
  held: Version,
): readonly ResolvedToken[] {
  const kinds = globalKindsOf(state);
  if (items.some(({ key, value }) => value && problemOf(kinds, key, value))) return [];
  const index = tablesIndex(state, tokenTable);
  const rowsOf = <Content extends object>(
    prefix: ByteString,
    codec: Codec<Content>,
  ): Rows<Content & Indexed> => {
    const rowOf = (value: Uint8Array | undefined): (Content & Indexed) | undefined => {
      const content = value && codec.decode(value);
      if (content === undefined || isMalformed(content)) return undefined;
      return { ...content, createIndex: index, modifyIndex: index };
    };
    const own = items.filter(({ key }) => key.startsWith(prefix));
    return new Map(own.map(({ key, value }) => [key, rowOf(value)]));
  };
  const roles: Rows<AclRole> = rowsOf(GLOBAL_ROLES, roleDefinitionCodec);
  const policies: Rows<AclPolicy> = rowsOf(GLOBAL_POLICIES, policyDefinitionCodec);
  return [...rowsOf(GLOBAL_TOKENS, tokenDefinitionCodec)].flatMap(([key, token]) => {
    if (token === undefined) return [];
    const roleKeys = token.roles.map(({ id }) => roleKey(id));
    const policyKeys = (base: Pick<StateTransaction, 'find'>): ByteString[] =>
      [token, ...roleKeys.flatMap((one) => base.find(roleTable, one) ?? [])].flatMap((holder) =>
        holder.policies.map(({ id }) => policyKey(id)),
      );
    const addTo = (transaction: StateTransaction): void => {
      transaction.table(tokenTable).put(token);
      replace(transaction, roleTable, roles, roleKeys);
      replace(transaction, policyTable, policies, policyKeys(transaction));
    };
    return [{ key, token, asOf, held, addTo }];
  });
}

/** A value that a rollout has staged in this datacenter holds for a new token as for all others. */
function replace<Row>(
  transaction: StateTransaction,
  table: Table<Row, 'name'>,
  rows: Rows<Row>,
  keys: readonly ByteString[],
): void {
  for (const key of keys) {
    if (!rows.has(key) || transaction.find(stagedTable, key) !== undefined) continue;
    const row = rows.get(key);
    if (row === undefined) transaction.table(table).delete(key);
    else transaction.table(table).put(row);
  }
}

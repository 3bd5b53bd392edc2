import { formatOfPlain } from '../../../config/plain-fields.js';
import { isFailure } from '../../../store/apply-entry.js';
import { tableKey } from '../../../store/byte-string.js';
import { type Command, defineCommand, type Tagged } from '../../../store/command.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { count, messageCodec, nested, text, texts } from '../../../store/message.js';
import { sharedBody } from '../../../store/shared-body.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { isSame } from '../../../store/structural-equality.js';
import { refuseMember } from '../../global/federation/member-refusal.js';
import { anonymousToken } from './built-in.js';
import { resolveGrants, resolveLinks } from './grants.js';
import { rolesIn, tokensIn } from './lookup.js';
import { type AclToken, isExpired, type TokenDefinition, tokenFields } from './model.js';
import { idProblem } from './named-objects.js';
import { tokenDefinitionCodec, tokenTable } from './table.js';
import { lifetimeProblem } from './token-lifetime.js';

const NUMBER = 32;

/**
 * Creates a token. The caller must set `createTimeMs` to the current time; the token's lifetime is
 * checked against it.
 */
export const createToken: Command<'acl-token-create', TokenDefinition, AclToken> = defineCommand({
  type: 'acl-token-create',
  number: NUMBER,
  operation: 1,
  format: (definition) => formatOfPlain(tokenFields, definition, 2),
  body: sharedBody(1, tokenDefinitionCodec),
  reduce(transaction, definition) {
    const problem = ownIdsProblem(transaction, definition) ?? lifetimeProblem(definition);
    if (problem !== undefined) return commandFailure('INVALID', problem);
    return refuseGlobal(transaction, definition) ?? putToken(transaction, definition);
  },
});

/** Replaces the changeable fields of a token. */
export interface TokenUpdate {
  /**
   * The new values. An empty secret or auth method, or an expiration time of 0, leaves that field
   * unchanged.
   */
  readonly token: TokenDefinition;
  readonly nowMs: number;
}

/** Replaces a token's description and rights; fields missing in the request become empty. */
export const updateToken: Command<'acl-token-update', TokenUpdate, AclToken> = defineCommand({
  type: 'acl-token-update',
  number: NUMBER,
  operation: 2,
  growth: 'reserve',
  format: ({ token }) => formatOfPlain(tokenFields, token, 2),
  body: sharedBody(
    2,
    messageCodec<TokenUpdate>({ token: nested(1, tokenDefinitionCodec), nowMs: count(2) }),
  ),
  reduce(transaction, { token, nowMs }) {
    const { accessorId } = token;
    const existing = tokensIn(transaction).byAccessor(accessorId);
    if (existing === undefined || isExpired(existing, nowMs)) {
      return commandFailure('INVALID', `Cannot find token ${JSON.stringify(accessorId)}`);
    }
    const problem = fixedProblem(existing, token);
    if (problem !== undefined) return commandFailure('INVALID', problem);
    const { secretId, isLocal, authMethod, createTimeMs, expirationTimeMs } = existing;
    const fixed = { secretId, isLocal, authMethod, createTimeMs, expirationTimeMs };
    const changed = { ...existing, ...token, ...fixed, accessorId: existing.accessorId };
    return refuseGlobal(transaction, existing) ?? putToken(transaction, changed, existing);
  },
});

/** The request for a token, or to delete it, by its accessor id. */
export interface AccessorInput {
  readonly accessorId: string;
}

/** Deletes a token; answers whether it existed. */
export const deleteToken: Command<'acl-token-delete', AccessorInput, boolean> = defineCommand({
  type: 'acl-token-delete',
  number: NUMBER,
  operation: 3,
  growth: 'none',
  format: () => 2,
  body: sharedBody(3, messageCodec<AccessorInput>({ accessorId: text(1) })),
  reduce(transaction, { accessorId }) {
    if (tableKey(accessorId) === tableKey(anonymousToken.accessorId)) {
      const reason = 'Delete operation not permitted on the anonymous token';
      return commandFailure('INVALID', reason);
    }
    const existing = tokensIn(transaction).byAccessor(accessorId);
    if (existing === undefined) return false;
    const refusal = refuseGlobal(transaction, existing);
    return refusal ?? transaction.table(tokenTable).delete(tokenTable.key(existing));
  },
});

/** The expired tokens to delete. */
export interface ReapInput {
  readonly accessorIds: readonly string[];
  readonly nowMs: number;
}

/** Deletes expired tokens. */
export const reapTokens: Command<'acl-token-reap', ReapInput> = defineCommand({
  type: 'acl-token-reap',
  number: NUMBER,
  operation: 4,
  growth: 'none',
  format: () => 2,
  body: sharedBody(4, messageCodec<ReapInput>({ accessorIds: texts(1), nowMs: count(2) })),
  reduce(transaction, { accessorIds, nowMs }) {
    for (const accessorId of accessorIds) {
      const token = tokensIn(transaction).byAccessor(accessorId);
      if (token === undefined || !isExpired(token, nowMs)) continue;
      if (refuseGlobal(transaction, token) === undefined) {
        transaction.table(tokenTable).delete(tokenTable.key(token));
      }
    }
    return undefined;
  },
});

/** A change to the tokens. */
export type TokenCommand = Tagged<
  typeof createToken | typeof updateToken | typeof deleteToken | typeof reapTokens
>;

/**
 * Writes a token, with all its links resolved to ids, and returns it. If it equals `existing`,
 * writes nothing. Returns a failure if a link, identity or template is invalid.
 */
export function putToken(
  transaction: StateTransaction,
  definition: TokenDefinition,
  existing?: AclToken,
): AclToken | CommandFailure {
  const roles = resolveLinks('role', definition.roles, rolesIn(transaction));
  if (isFailure(roles)) return roles;
  const owner = { kind: 'token', isLocal: definition.isLocal } as const;
  const grants = resolveGrants(transaction, owner, definition);
  if (isFailure(grants)) return grants;
  const { index } = transaction;
  const token = { createIndex: index, modifyIndex: index, ...definition, ...grants, roles };
  if (existing !== undefined && isSame(token, existing)) return existing;
  const changed = { ...token, modifyIndex: index };
  transaction.table(tokenTable).put(changed);
  return changed;
}

/**
 * Refuses to write a global token through the log of a datacenter in a federation: there, global
 * data is written through the primary.
 */
export function refuseGlobal(
  transaction: StateTransaction,
  { isLocal }: Pick<TokenDefinition, 'isLocal'>,
): CommandFailure | undefined {
  return isLocal ? undefined : refuseMember(transaction);
}

/** Returns the reason why a new token cannot have these ids, or undefined if it can. */
export function ownIdsProblem(
  transaction: StateTransaction,
  { accessorId, secretId }: Pick<TokenDefinition, 'accessorId' | 'secretId'>,
): string | undefined {
  const problem =
    ownIdProblem(transaction, 'AccessorID', accessorId) ??
    ownIdProblem(transaction, 'SecretID', secretId);
  if (problem !== undefined) return problem;
  // An accessor id must not be used as a secret, since many callers may see accessor ids.
  const isRevealed = tableKey(accessorId) === tableKey(secretId);
  return isRevealed ? 'Invalid Token: SecretID must not be the AccessorID' : undefined;
}

function ownIdProblem(
  transaction: StateTransaction,
  field: 'AccessorID' | 'SecretID',
  id: string,
): string | undefined {
  const problem = idProblem(id);
  if (problem !== undefined) return `Invalid Token: ${field} - ${problem}`;
  const tokens = tokensIn(transaction);
  const isInUse = tokens.byAccessor(id) !== undefined || tokens.bySecret(id) !== undefined;
  return isInUse ? `Invalid Token: ${field} is already in use` : undefined;
}

function fixedProblem(existing: AclToken, token: TokenDefinition): string | undefined {
  const { accessorId } = existing;
  if (token.secretId !== '' && token.secretId !== existing.secretId) {
    return "Changing a token's SecretID is not permitted";
  }
  if (token.isLocal !== existing.isLocal) return `Cannot toggle local mode of ${accessorId}`;
  if (token.authMethod !== '' && token.authMethod !== existing.authMethod) {
    return `Cannot change AuthMethod of ${accessorId}`;
  }
  const isTimeKept =
    token.expirationTimeMs === 0 || token.expirationTimeMs === existing.expirationTimeMs;
  return isTimeKept ? undefined : `Cannot change expiration time of ${accessorId}`;
}

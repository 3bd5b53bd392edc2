import { formatOfPlain } from '../../../config/plain-fields.js';
import { isFailure } from '../../../store/apply-entry.js';
import type { Codec } from '../../../store/codec.js';
import { type Command, defineCommand } from '../../../store/command.js';
import { commandFailure } from '../../../store/command-failure.js';
import { count, many, maybeNested, messageCodec, nested } from '../../../store/message.js';
import { sharedBody } from '../../../store/shared-body.js';
import { refuseMember } from '../../global/federation/member-refusal.js';
import { type NamedLookup, policiesIn, tokensIn } from './lookup.js';
import { noteManager } from './managers.js';
import {
  type AclPolicy,
  type AclToken,
  type PolicyDefinition,
  type TokenDefinition,
  tokenFields,
} from './model.js';
import {
  bootstrapTable,
  policyDefinitionCodec,
  policyTable,
  tokenDefinitionCodec,
  tokenTable,
} from './table.js';
import { ownIdsProblem, putToken } from './token-commands.js';

const NUMBER = 33;

/** Policies and tokens that always exist. */
export interface BuiltIns {
  readonly policies: readonly PolicyDefinition[];
  /**
   * The anonymous token, and the initial management and agent tokens if the configuration names
   * them.
   */
  readonly tokens: readonly TokenDefinition[];
}

/** Creates missing built-in policies and tokens, and brings the rules of built-in policies up to date. */
export const ensureBuiltIns: Command<'acl-built-ins', BuiltIns> = defineCommand({
  type: 'acl-built-ins',
  number: NUMBER,
  operation: 1,
  growth: 'reserve',
  format: () => 2,
  body: sharedBody(
    1,
    messageCodec<BuiltIns>({
      policies: many(1, policyDefinitionCodec),
      tokens: many(2, tokenDefinitionCodec),
    }),
  ),
  reduce(transaction, { policies, tokens }) {
    const refusal = refuseMember(transaction);
    if (refusal !== undefined) return refusal;
    const { index } = transaction;
    const policyChange = transaction.table(policyTable);
    for (const policy of policies) {
      const existing = policiesIn(transaction).byId(policy.id);
      if (existing === undefined) {
        const name = freeName(policiesIn(transaction), policy.name);
        policyChange.put({ ...policy, name, createIndex: index, modifyIndex: index });
      } else if (existing.rules !== policy.rules) {
        policyChange.put({ ...existing, rules: policy.rules, modifyIndex: index });
      }
    }
    for (const token of tokens) {
      const known = tokensIn(transaction);
      if (known.bySecret(token.secretId) !== undefined) continue;
      if (known.byAccessor(token.accessorId) !== undefined) continue;
      const put = putToken(transaction, token);
      if (isFailure(put)) return put;
      noteManager(transaction, put);
    }
    return undefined;
  },
});

/**
 * Returns a free policy name: the wanted one, with `-built-in` appended until no existing policy
 * has that name.
 */
function freeName(policies: NamedLookup<AclPolicy>, wanted: string): string {
  let name = wanted;
  while (policies.byName(name) !== undefined) name += '-built-in';
  return name;
}

/** The request for the first management token. */
export interface BootstrapInput {
  readonly token: TokenDefinition;
  /**
   * The log index from the leader's reset file, which allows another management token. 0 if there
   * is no such file.
   */
  readonly resetIndex: number;
}

/**
 * The result of a bootstrap: the new management token. If the bootstrap was refused because there
 * has been one before, `token` is undefined, and `resetIndex` is the log index that a reset file
 * must contain to allow another.
 */
export interface BootstrapResult {
  readonly token: AclToken | undefined;
  readonly resetIndex: number;
}

/** Codec of {@link BootstrapResult}. */
export const bootstrapResultCodec: Codec<BootstrapResult> = messageCodec<BootstrapResult>({
  token: maybeNested(1, tokenTable.record),
  resetIndex: count(2),
});

/**
 * Records the log index of a repeated ACL bootstrap. It is a separate command because in a
 * federation the bootstrap token is written as global data, and global data does not include this
 * index.
 */
export const noteBootstrap: Command<'acl-bootstrap-noted', object> = defineCommand({
  type: 'acl-bootstrap-noted',
  number: NUMBER,
  operation: 3,
  growth: 'none',
  format: () => 2,
  body: sharedBody(3, messageCodec<object>({})),
  reduce(transaction) {
    transaction.table(bootstrapTable).put({ resetIndex: transaction.index });
    return undefined;
  },
});

/**
 * Makes the first management token. Another one is only made if `resetIndex` is the log index at which
 * the last one was made. The leader reads that number from a file, so only somebody with access to the
 * server's disk can write it there.
 */
export const bootstrapAcl: Command<'acl-bootstrap', BootstrapInput, BootstrapResult> =
  defineCommand({
    type: 'acl-bootstrap',
    number: NUMBER,
    operation: 2,
    growth: 'reserve',
    format: ({ token }) => formatOfPlain(tokenFields, token, 2),
    body: sharedBody(
      2,
      messageCodec<BootstrapInput>({
        token: nested(1, tokenDefinitionCodec),
        resetIndex: count(2),
      }),
    ),
    reduce(transaction, { token, resetIndex }) {
      const bootstrap = transaction.table(bootstrapTable);
      const last = bootstrap.get('');
      if (last !== undefined && last.resetIndex !== resetIndex) {
        return { token: undefined, resetIndex: last.resetIndex };
      }
      const problem = ownIdsProblem(transaction, token);
      if (problem !== undefined) return commandFailure('INVALID', problem);
      const put = putToken(transaction, token);
      if (isFailure(put)) return put;
      bootstrap.put({ resetIndex: transaction.index });
      return { token: put, resetIndex: transaction.index };
    },
  });

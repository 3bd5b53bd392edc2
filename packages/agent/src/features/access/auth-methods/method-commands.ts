import { formatOfPlain } from '../../../config/plain-fields.js';
import { tableKey } from '../../../store/byte-string.js';
import { type Command, defineCommand, type Tagged } from '../../../store/command.js';
import { commandFailure } from '../../../store/command-failure.js';
import { messageCodec, text } from '../../../store/message.js';
import { sharedBody } from '../../../store/shared-body.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { isSame } from '../../../store/structural-equality.js';
import { refuseMember } from '../../global/federation/member-refusal.js';
import type { AclToken } from '../acl/model.js';
import { tokenTable } from '../acl/table.js';
import { type AuthMethod, type AuthMethodDefinition, authMethodFields } from './model.js';
import {
  authMethodDefinitionCodec,
  authMethodTable,
  bindingRuleTable,
  methodKey,
} from './table.js';

const NUMBER = 42;
const NAME = /^[A-Za-z0-9_-]{1,128}$/;

/** Creates or replaces an auth method. The endpoint checks beforehand that its configuration can be read. */
export const setAuthMethod: Command<'acl-auth-method-set', AuthMethodDefinition, AuthMethod> =
  defineCommand({
    type: 'acl-auth-method-set',
    number: NUMBER,
    operation: 1,
    format: (definition) => formatOfPlain(authMethodFields, definition, 2),
    body: sharedBody(1, authMethodDefinitionCodec),
    reduce(transaction, definition) {
      const { name, kind } = definition;
      if (!NAME.test(name)) {
        const reason =
          name === ''
            ? 'no Name is set'
            : "invalid Name. Only alphanumeric characters, '-' and '_' are allowed";
        return commandFailure('INVALID', `Invalid Auth Method: ${reason}`);
      }
      const methods = transaction.table(authMethodTable);
      const existing = methods.get(tableKey(name));
      if (existing !== undefined && existing.kind !== kind) {
        return commandFailure('INVALID', 'the Type field of an Auth Method is immutable');
      }
      const { index } = transaction;
      // Keep the name as it was first spelled, since rules and tokens contain it in that spelling.
      const method = {
        createIndex: index,
        modifyIndex: index,
        ...existing,
        ...definition,
        name: existing?.name ?? name,
      };
      if (existing !== undefined && isSame(method, existing)) return existing;
      const changed = { ...method, modifyIndex: index };
      methods.put(changed);
      return changed;
    },
  });

/** Names an auth method. */
export interface MethodInput {
  readonly name: string;
}

/**
 * Deletes an auth method with its rules and all tokens that it made; answers whether it existed. In
 * a federation, it fails while global tokens of the method exist.
 */
export const deleteAuthMethod: Command<'acl-auth-method-delete', MethodInput, boolean> =
  defineCommand({
    type: 'acl-auth-method-delete',
    number: NUMBER,
    operation: 2,
    growth: 'none',
    format: () => 2,
    body: sharedBody(2, messageCodec<MethodInput>({ name: text(1) })),
    reduce(transaction, { name }) {
      const tokens = transaction.table(tokenTable);
      const made = tokens.entriesBy('method', tableKey(name));
      // In a federation, the datacenter's own log cannot delete global tokens. Refuse the command:
      // otherwise these tokens would stay valid without their auth method.
      if (made.some(({ value }) => !value.isLocal) && refuseMember(transaction) !== undefined) {
        const text = `auth method ${JSON.stringify(name)} has tokens that count in every datacenter: delete them first`;
        return commandFailure('INVALID', text);
      }
      // Delete the tokens in later steps: each login made one, so there may be very many.
      transaction.later(deletingEach(transaction, made));
      const rules = transaction.table(bindingRuleTable);
      for (const { value } of rules.entriesBy('method', methodKey(name))) {
        rules.delete(tableKey(value.id));
      }
      return transaction.table(authMethodTable).delete(tableKey(name));
    },
  });

function* deletingEach(
  transaction: StateTransaction,
  tokens: readonly { readonly value: AclToken }[],
): Generator<undefined> {
  for (const { value } of tokens) {
    transaction.table(tokenTable).delete(tokenTable.key(value));
    yield;
  }
}

/** A change to the auth methods. */
export type MethodCommand = Tagged<typeof setAuthMethod | typeof deleteAuthMethod>;

import { tableKey } from '../../../store/byte-string.js';
import { type Command, defineCommand } from '../../../store/command.js';
import { commandFailure } from '../../../store/command-failure.js';
import { count, messageCodec, nested } from '../../../store/message.js';
import { sharedBody } from '../../../store/shared-body.js';
import { refuseMember } from '../../global/federation/member-refusal.js';
import type { AclToken, TokenDefinition } from '../acl/model.js';
import { tokenDefinitionCodec } from '../acl/table.js';
import { ownIdsProblem, putToken } from '../acl/token-commands.js';
import { authMethodTable } from './table.js';

/** A new token for a login whose proof was checked. */
export interface LoginInput {
  readonly token: TokenDefinition;
  /** The `modifyIndex` of the auth method when the proof was checked. */
  readonly methodIndex: number;
}

/** Makes the token of a login, unless the auth method was changed after the proof was checked. */
export const loginToken: Command<'acl-login', LoginInput, AclToken> = defineCommand({
  type: 'acl-login',
  number: 44,
  operation: 1,
  growth: 'reserve',
  format: () => 2,
  body: sharedBody(
    1,
    messageCodec<LoginInput>({ token: nested(1, tokenDefinitionCodec), methodIndex: count(2) }),
  ),
  reduce(transaction, { token, methodIndex }) {
    const method = transaction.table(authMethodTable).get(tableKey(token.authMethod));
    if (method?.modifyIndex !== methodIndex) {
      const name = JSON.stringify(token.authMethod);
      return commandFailure('INVALID', `auth method ${name} was changed meanwhile: log in again`);
    }
    const refusal = token.isLocal ? undefined : refuseMember(transaction);
    if (refusal !== undefined) return refusal;
    const problem = ownIdsProblem(transaction, token);
    return problem === undefined
      ? putToken(transaction, token)
      : commandFailure('INVALID', problem);
  },
});
